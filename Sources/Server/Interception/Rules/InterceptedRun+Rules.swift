import Bytes
import DataAPI
import Environment
internal import HTTPServer
import Items
import NIOCore
import Settings
import Synchronization

/// Chooses the rules that change a call, and applies them.
extension InterceptedRun {
  func applyRules(of stages: [RuleStage], then done: @escaping () -> Void) {
    if rules.isEmpty || call.header("x-gantry-errors") == "off" { return done() }
    if let hash: UInt64 = iteratorHash, let entry = rules.first(where: { $0.expiredIterators.contains(hash) }) {
      appliedRules.append(entry)
      refuse(with: error(of: entry).answer)
      return done()
    }
    consider(stages.flatMap { stage in rules.filter { $0.rule.stage == stage } }[...], done)
  }

  /// `slowCallShare` delays calls by chance. A rule's own delay comes on top.
  func delayByChance(then next: @escaping () -> Void) {
    let emulation = interceptor.settings.emulation
    guard emulation.slowCallShare > 0, Double.random(in: 0..<1) < emulation.slowCallShare,
      OperationName.onItems.contains(call.operation), call.accessKey != EmulationSettings.setupAccessKey,
      call.header("x-gantry-errors") != "off"
    else { return next() }
    isSlow = true
    wait(ms: emulation.slowCallMs, next)
  }

  private var iteratorHash: UInt64? {
    guard call.operation == .getRecords else { return nil }
    return (try? JSONValue(parsing: call.body))?["ShardIterator"]?.text.map { Hash64.hash(Array($0.utf8)) }
  }

  private func consider(_ candidates: ArraySlice<RuleEntry>, _ done: @escaping () -> Void) {
    var rest: ArraySlice<RuleEntry> = candidates
    while replacement == nil, let entry: RuleEntry = rest.popFirst() {
      guard matches(entry.rule), canChange(entry), matchedRules.insert(entry.id).inserted,
        let seed: UInt64 = draw(entry)
      else { continue }
      return claim(entry) { [self, rest] isGranted in
        guard isGranted else { return consider(rest, done) }
        interceptor.rules.withBook { book, _ in book.countInjection(entry.id) }
        appliedRules.append(entry)
        apply(entry, seed: seed) { [self] in consider(rest.drop { $0.rule.stage == entry.rule.stage }, done) }
      }
    }
    done()
  }

  private var attempt: SDKAttempt { SDKAttempt(body: call.body, header: call.header) }

  private func draw(_ entry: RuleEntry) -> UInt64? {
    guard entry.rule.attempts != nil else { return interceptor.rules.withBook { $0.draw(entry.id, at: $1) } }
    let attempt: SDKAttempt = attempt
    return interceptor.rules.withBook { $0.draw(entry.id, for: attempt, at: $1) }
  }

  /// Tells the rules with `attempts` if the call has succeeded.
  func settleRetries(after answer: HTTPAnswer) {
    guard replacement == nil, answer.status == 200, rules.contains(where: { $0.rule.attempts != nil }) else { return }
    let attempt: SDKAttempt = attempt
    interceptor.rules.withBook { book, _ in book.noteSuccess(of: attempt) }
  }

  private func matches(_ rule: ErrorRule) -> Bool {
    guard rule.covers(call.operation) else { return false }
    if rule.keyPrefix != nil { return accesses.contains { rule.covers($0) } }
    return rule.table.map { namedTables.contains($0) } ?? true
  }

  /// A rule is not used up by a call that it would leave as it is.
  private func canChange(_ entry: RuleEntry) -> Bool {
    let rule: ErrorRule = entry.rule
    return switch rule.effect {
    case .partialBatch: held.count > 1 && accesses.contains { rule.covers($0) }
    case .transactionConflict: accesses.contains { $0.isTransactional || $0.write != nil }
    case .staleRead, .indexLag: hasChangesToHide(entry)
    default: rule.fits(accesses)
    }
  }

  private func claim(_ entry: RuleEntry, _ next: @escaping (Bool) -> Void) {
    let shared: SharedRules = interceptor.rules
    if entry.rule.calls == nil { return next(true) }
    if entry.owner == shared.life { return next(shared.withBook { $0.grant(entry.id, at: $1) }) }
    after({ await shared.askOwner(of: entry) }, then: next)
  }

  private func apply(_ entry: RuleEntry, seed: UInt64, _ next: @escaping () -> Void) {
    switch entry.rule.effect {
    case .delay: return wait(ms: entry.rule.delayMs, next)
    case .expiredIterator: return expireIterator(entry, next)
    case .disconnectBefore: refuse(with: call.disconnection)
    case .disconnectAfter: replacement = call.disconnection
    case .errorAfter: replacement = error(of: entry).answer
    case .kinesisDuplicate, .kinesisReorder: break
    case .partialBatch: leaveOutItems(entry.rule, seed: seed)
    case .staleRead, .indexLag: staleness = (entry.rule, cutoff(of: entry))
    case .transactionConflict, nil: refuse(with: error(of: entry).answer)
    }
    next()
  }

  func refuse(with answer: HTTPAnswer) {
    replacement = answer
    for index in held.indices { held[index].isRefused = true }
  }

  private func wait(ms: Int, _ next: @escaping () -> Void) {
    let bytes: Int = call.body.count + InterceptionLimits.delayedCallBytes
    let fits: Bool =
      interceptor.delayedBytes.add(bytes, ordering: .relaxed).newValue <= InterceptionLimits.delayedBytesMax
    if !fits { refuse(with: ServiceErrorAnswer(name: "ThrottlingException", message: "Too many calls wait.").answer) }
    call.loop.assumeIsolated().scheduleTask(in: .milliseconds(fits ? Int64(ms) : 0)) { [interceptor] in
      interceptor.delayedBytes.subtract(bytes, ordering: .relaxed)
      next()
    }
  }

  private func expireIterator(_ entry: RuleEntry, _ next: @escaping () -> Void) {
    let shared: SharedRules = interceptor.rules
    refuse(with: error(of: entry).answer)
    if let hash: UInt64 = iteratorHash { shared.withBook { book, _ in book.expire(iterator: hash, by: entry.id) } }
    after({ await shared.exchange() }, then: { next() })
  }

  /// At least one item is processed: DynamoDB answers with an error otherwise.
  private func leaveOutItems(_ rule: ErrorRule, seed: UInt64) {
    var random: SeededRandom = SeededRandom(seed: seed)
    var covered: [Int] = held.indices.filter { index in held[index].accesses.contains { rule.covers($0) } }
    let wanted: Int = max(1, Int((Double(covered.count) * rule.itemShare).rounded()))
    for _ in 0..<min(wanted, held.count - 1) {
      held[covered.remove(at: Int(random.below(UInt64(covered.count))))].isRefused = true
    }
  }

  private func error(of entry: RuleEntry) -> ServiceErrorAnswer {
    let all: [RowAccess] = accesses
    let struck: Int? = all.firstIndex { entry.rule.covers($0) }
    let name: String = errorName(of: entry.rule)
    if name == "TransactionCanceledException" {
      return .cancelled(all.indices.map { $0 == struck ? .conflict : .passed })
    }
    var error: ServiceErrorAnswer = ServiceErrorAnswer(name: name, message: "Injected by the error rule \(entry.id).")
    if let struck, let limit: CapacityLimit = CapacityLimit(errorName: name) {
      error.throttlingReasons = [throttlingReason(limit, all[struck].source, isWrite: all[struck].write != nil)]
    }
    return error
  }

  private func errorName(of rule: ErrorRule) -> String {
    switch rule.effect {
    case .errorAfter: "InternalServerError"
    case .expiredIterator: "ExpiredIteratorException"
    case .transactionConflict where OperationName.transactions.contains(call.operation): "TransactionCanceledException"
    case .transactionConflict: "TransactionConflictException"
    default: rule.error
    }
  }
}
