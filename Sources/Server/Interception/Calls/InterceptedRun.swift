import Catalog
import Coordinator
import DataAPI
import Environment
internal import HTTPServer
import Messages
import NIOCore
import Settings
import TableAPI

/// One intercepted API call. Confined to its loop.
///
/// The operation runs as usual, with this as its target. Its first submissions are held until the loop's turn ends.
/// By then its tables and keys are known, and nothing has taken effect. Rules and capacity decide what is passed on.
final class InterceptedRun: CallTarget {
  private enum Phase { case parsing, deciding, running }

  let call: InterceptedCall
  let interceptor: Interceptor
  let space: TableSpace
  /// Those for this region and access key.
  let rules: [RuleEntry]
  /// Those that set a ``FailureState`` for this access key, in any region.
  let states: [RuleEntry]
  /// Those that hide writes. They count whatever their access key, because the reader may be another client.
  let staleRules: [ErrorRule]
  /// Nil if the call is not throttled.
  let capacity: SharedCapacity?
  /// The tables that the call names, even if they do not exist.
  private(set) var namedTables: Set<String> = []
  var held: [HeldSubmission] = []
  /// Sent instead of the operation's answer.
  var replacement: HTTPAnswer?
  /// The reads that `rule` covers do not see changes after `cutoff`.
  var staleness: (rule: ErrorRule, cutoff: Instant)?
  var appliedRules: [RuleEntry] = []
  /// Whether `slowCallShare` has picked the call.
  var isSlow = false
  /// The ids of the rules that have counted this call.
  var matchedRules: Set<String> = []
  /// What the call has written, if a rule may have to hide it.
  var changes: [RecordedChange] = []
  /// Nil if the call is not logged.
  var logged: LoggedCall?
  let takenAt: Instant
  private var tables: [Table] = []
  private var hasInsights = false
  private var phase: Phase = .parsing
  /// The answer of an operation that had nothing to submit.
  private var earlyAnswer: HTTPAnswer?

  init(_ call: InterceptedCall, _ interceptor: Interceptor) {
    let settings = interceptor.settings
    let region = settings.emulation.imitatesLocal ? call.signedRegion : nil
    // Another name could break the ARNs.
    self.call = region.flatMap { RegionName.isValid($0) ? call.served(in: $0) : nil } ?? call
    self.interceptor = interceptor
    let key: String = call.accessKey ?? EmulationSettings.defaultAccessKey
    space = TableSpace(accessKey: key, region: region == settings.region ? nil : region, settings.emulation)
    let inForce: [RuleEntry] = interceptor.rules.withBook { $0.inForce(at: $1) }
    states = inForce.filter {
      $0.rule.state != nil && [nil, key].contains($0.rule.accessKey) && call.header("x-gantry-errors") != "off"
    }
    rules = inForce.filter { $0.rule.state == nil && $0.rule.covers(region: settings.region, accessKey: key) }
    staleRules = inForce.map(\.rule).filter { $0.stage == .staleness }
    capacity = key == EmulationSettings.setupAccessKey ? nil : interceptor.capacity
    logged = Self.logEntry(for: call, interceptor)
    takenAt = interceptor.clock.now
    interceptor.directory.note(space, accessKey: key, region: region)
  }

  func start() {
    call.run(on: self) { [self] answer in
      if phase == .running { return finish(answer) }
      earlyAnswer = answer
      scheduleDecision()
    }
  }

  var catalog: Catalog { call.target.catalog }

  var foundings: Int { call.target.foundings }
  var isReady: Bool { call.target.isReady }
  var tableNames: [String] { space.names(among: call.target.tableNames) }
  var droppedTables: [Table] {
    let mark = ResetMark(in: catalog)
    return space.own(among: call.target.droppedTables.filter { mark?.hides(dropped: $0) != true })
  }
  private var countsUnits: Bool { capacity != nil || hasInsights || logged != nil }
  var accesses: [RowAccess] { held.flatMap(\.accesses) }

  func table(named name: String) -> Table? {
    namedTables.insert(name)
    guard let table: Table = space.table(named: name, in: catalog) else { return nil }
    tables.append(capacity == nil ? table : table.scaled)
    hasInsights = hasInsights || table.insights.contains(where: \.isEnabled)
    return table
  }

  func storedName(_ shown: String) -> String { space.prefix + shown }

  func shownName(_ stored: String) -> String? { space.names(among: [stored]).first }

  func submit(_ submitted: Call, _ completion: @escaping (CallOutcome) -> Void) {
    switch submitted {
    case .refreshCatalog, .sizes: return call.target.submit(submitted, completion)
    case .createTable(let definition, _, _): namedTables.insert(definition.name)
    default: break
    }
    take(.call(submitted), completion)
  }

  func transact(_ transaction: SubmittedTransaction, _ completion: @escaping (CallOutcome) -> Void) {
    take(.transaction(transaction), completion)
  }

  /// Runs `work` away from the loop, then `next` on it.
  func after<Value: Sendable>(_ work: @escaping @Sendable () async -> Value, then next: @escaping (Value) -> Void) {
    call.loop.makeFutureWithTask(work).assumeIsolated().whenSuccess(next)
  }

  private func take(_ submission: Submission, _ completion: @escaping (CallOutcome) -> Void) {
    let accesses: [RowAccess] =
      rules.isEmpty && states.isEmpty && staleRules.isEmpty && !countsUnits ? [] : submission.accesses(source)
    let part: HeldSubmission = HeldSubmission(submission: submission, accesses: accesses, completion: completion)
    if phase == .running { return passLaterStep(part) }
    held.append(part)
    scheduleDecision()
  }

  /// It is charged but never refused: a long `SELECT` could otherwise never finish.
  private func passLaterStep(_ part: HeldSubmission) {
    guard call.operation == .executeStatement, staleness == nil else { return pass(part, reserved: []) }
    // A statement takes one step at a time. This one may be the first that meets a hidden write.
    held = [part]
    applyRules(of: [.staleness]) { [self] in
      held = []
      pass(part, reserved: [])
    }
  }

  /// Looks the held submissions' tables up again. One for a deleted table accesses nothing: the shards refuse it.
  func renewAccesses() {
    let present: Set<TableID> = Set(namedTables.compactMap { table(named: $0)?.id })
    for index in held.indices {
      let renewed: [RowAccess] = held[index].submission.accesses(source)
      held[index].accesses = renewed.allSatisfy { present.contains($0.source.table.id) } ? renewed : []
    }
  }

  private func source(of key: RowKey) -> RowSource {
    let id: TableID = key.table
    for table in tables.reversed() {
      let source: RowSource = RowSource(table: table)
      if table.id == id { return source }
      if let index: RowSource = source.indexes.first(where: { $0.id == id }) { return index }
    }
    fatalError("An operation uses a table that it has not looked up.")
  }

  private func scheduleDecision() {
    guard phase == .parsing else { return }
    phase = .deciding
    call.loop.assumeIsolated().execute { [self] in
      refuseByStates()
      delayByChance { [self] in
        applyRules(of: RuleStage.allCases) { [self] in confirmLimits(then: release) }
      }
    }
  }

  private func release() {
    phase = .running
    if let earlyAnswer { return finish(earlyAnswer) }
    let reserved: [[CapacityCharge]] = admit()
    let parts: [HeldSubmission] = held
    held = []
    for (part, reserved) in zip(parts, reserved) {
      let reason: String = part.limit?.message() ?? "An error rule left this statement out. It had no effect: retry it."
      if part.isRefused { part.completion(.failed(.throttled(reason))) } else { pass(part, reserved: reserved) }
    }
  }

  private func pass(_ part: HeldSubmission, reserved: [CapacityCharge]) {
    let records: Bool = part.accesses.contains(where: mustRecord)
    var images: ReturnedImages = records || countsUnits ? .oldSize : []
    if records || countsUnits && part.accesses.contains(where: { !$0.source.table.indexes.isEmpty }) {
      images.formUnion([.old, .new])
    }
    let stale: StaleRead? = staleness.flatMap { StaleRead(part, $0.rule, cutoff: $0.cutoff) }
    let hidden: [RecordedChange] = stale.map(interceptor.history.hidden) ?? []
    let submission: Submission = stale?.submission(hiding: hidden.count) ?? part.submission.returning(images)
    space.stored(submission, in: catalog).send(to: call.target) { [self] outcome in
      settle(part, reserved: reserved, outcome)
      logUnits(part, outcome)
      if hasInsights { countAccesses(part, outcome) }
      if records { record(part, outcome) }
      part.completion(stale?.aged(outcome, hidden) ?? space.shown(part.submission.asAsked(outcome)))
    }
  }

  private func finish(_ own: HTTPAnswer) {
    hintAtOtherOwners(after: own)
    var answer: HTTPAnswer = replacement ?? showingStates(in: own)
    var marks = appliedRules.map { "\($0.rule.error); rule=\($0.id)" }
    if isSlow { marks.insert("delay; setting=slowCallShare", at: 0) }
    if !marks.isEmpty { answer.headers.append((HTTPAnswer.injectedHeader, marks.joined(separator: ", "))) }
    log(answer)
    settleRetries(after: answer)
    guard !changes.isEmpty else { return call.reply(answer) }
    // The client's next read may go to another coordinator.
    after { [interceptor, changes] in
      await interceptor.history.share(changes)
    } then: { [call, answer] in
      call.reply(answer)
    }
  }
}
