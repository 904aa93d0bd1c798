internal import CallAnalysis
internal import Client
internal import Items
internal import OS

/// Passes the calls of one case to the cluster, one at a time. It makes the chosen ones fail, and records every version.
actor CallDirector {
  private let failures: FailureCase
  private let tables: ExploredTables
  private(set) var attempts: [Attempt] = []
  private var numbers: [String: Int] = [:]
  /// The calls that were made to fail, by what their next attempts will have in common with them.
  private var failed: [String: (name: CallName, attempts: Int)] = [:]
  private var versionBytes = 0
  private var rollover: ShardRollover
  private let pages: PagedReads
  private let threads = ThreadTurns()
  private var unanswered = 0
  /// The last batch that was slow, and how many more may be.
  private var slowBatch: (attempt: Attempt, left: Int)?
  /// The tables in which each start has met an item with a time to live.
  private var expiringTables: [Int: Set<String>] = [:]
  private var hasLagged = false
  /// For each table, a call that has used it.
  private var usedTables: [String: WaitingCall] = [:]
  private var lastTurn: Task<HTTPResponse?, any Error>?

  init(_ failures: FailureCase, _ tables: ExploredTables) {
    self.failures = failures
    self.tables = tables
    pages = PagedReads(tables)
    rollover = ShardRollover(children: failures.has(.split) ? 2 : 1)
  }

  /// What is to happen to a request.
  struct Cue {
    var name: CallName
    var process: Int
    var isRetry: Bool
    var failure: FailureKind?
    var isConcurrent = false
    /// How many attempts there were when it was held back.
    var heldSince: Int?
  }

  func cue(_ call: WaitingCall, of process: Int) -> Cue {
    let identity = "\(process) \(call.invocation ?? "") \(call.body.hashValue)"
    let earlier = failed.removeValue(forKey: identity)
    if earlier == nil { numbers[call.operation, default: 0] += 1 }
    let name = earlier?.name ?? CallName(operation: call.operation, number: numbers[call.operation] ?? 0)
    var failure = failures.steps.first { $0.call == name }?.kind
    let lasts = failure == .throttled || failure?.recorded == .unknownOutcome
    if let earlier, !lasts || earlier.attempts >= ExploreLimits.failedAttemptsMax { failure = nil }
    // Without an id, the same request after an answer may be the next turn of a loop.
    if failure != nil, call.invocation != nil || lasts || failure == .lostAnswer || failure == .lateRequest {
      failed[identity] = (name, (earlier?.attempts ?? 0) + 1)
    }
    return Cue(name: name, process: process, isRetry: earlier != nil, failure: failure)
  }

  /// For a call that gets no failure. A restart that creates a table anew undoes what earlier runs wrote to it.
  func pass(_ call: WaitingCall, of process: Int) async throws -> HTTPResponse {
    if call.operation == HandlerCall.operation { return try await noteDelivery(call, of: process) }
    if call.operation == "ListTables", !call.isExempt, call.body != .null,
      let answer = try await serve(call, cue(call, of: process))
    {
      return answer
    }
    let answer = try await send(call)
    guard call.operation == "CreateTable", answer.status == 200 else { return answer }
    let own = attempts.filter { call.tables.contains(where: $0.tables.contains) }
    guard own.allSatisfy({ $0.process < process }) else { return answer }
    var undoing = Attempt(
      call: CallName(operation: call.operation, number: process + 1), process: process, kind: .control,
      tables: call.tables)
    let changes = Dictionary(
      grouping: own.flatMap(\.changes).filter { call.tables.contains($0.item.table) }, by: \.item)
    undoing.changes = changes.map { VersionChange(item: $0, old: $1.last?.new, new: $1[0].old) }
    if !undoing.changes.isEmpty { attempts.append(undoing) }
    return answer
  }

  /// A trigger announces a batch, or tells how the batch with this number has ended.
  private func noteDelivery(_ call: WaitingCall, of process: Int) async throws -> HTTPResponse {
    // The cluster does not know the call. Its refusal is the frame for the answer.
    var answer = try await tables.send(call)
    var order = JSONValue.members([:])
    if let place = call.body["Number"]?.integer, attempts.indices.contains(place) {
      attempts[place].delivery?.hasSucceeded = call.body["Succeeded"]?.bool
    } else {
      let cue = cue(call, of: process)
      var attempt = Attempt(call: cue.name, process: process, kind: .stream, tables: call.tables)
      attempt.group = ([call.operation] + call.tables).joined(separator: " ")
      attempt.time = Double(EpochTime.nowMs) / 1_000
      attempt.delivery = HandlerCall(records: call.body["Records"]?.integer ?? 0)
      let stop = attempt.delivery?.recordsBeforeStop(at: cue.failure)
      if stop != nil { attempt.failure = cue.failure }
      order = .members(["Number": .integer(attempts.count), "StopAfter": .integer(stop)])
      attempts.append(attempt)
    }
    answer.status = 200
    answer.body = order.serialized
    return answer
  }

  /// Nil if the answer is lost.
  func serve(_ call: WaitingCall, _ cue: Cue) async throws -> HTTPResponse? {
    var cue = cue
    cue.isConcurrent = unanswered > 0
    unanswered += 1
    defer { unanswered -= 1 }
    if failures.has(.overtaken) { try await orderThreads(at: call, &cue) }
    let turn = Task { [lastTurn, cue] in
      _ = await lastTurn?.result
      return try await perform(call, cue)
    }
    lastTurn = turn
    return try await turn.value
  }

  private func orderThreads(at call: WaitingCall, _ cue: inout Cue) async throws {
    let coming = Attempt(call, named: cue.name, items: try await tables.items(of: call))
    if failures.counterpart == .inTurn {
      cue.failure = nil
      if call.kind == .read { try await threads.takeTurn(coming) }
    } else if cue.failure == .overtaken {
      cue.heldSince = attempts.count
      if try await !threads.letOthersPass(coming) { cue.failure = nil }
    }
  }

  private func perform(_ call: WaitingCall, _ cue: Cue) async throws -> HTTPResponse? {
    guard call.body != .null else {
      throw CommandError("a request of \(call.operation) holds no JSON")
    }
    var attempt = Attempt(call, named: cue.name, items: try await tables.items(of: call))
    for table in call.tables { usedTables[table] = call }
    attempt.process = cue.process
    attempt.isRetry = cue.isRetry
    attempt.isConcurrent = cue.isConcurrent
    attempt.overtakenBy = attempts.count - (cue.heldSince ?? attempts.count)
    let failure = isSlow(attempt, cue) ? .slowBatch : cue.failure
    attempt.failure = failure?.recorded
    try await noteExpiry(at: call, in: &attempt)
    let written = call.kind == .write ? attempt.items : []
    let old = try await tables.versions(of: written)
    if failures.has(.laggingRead), !hasLagged, !written.isEmpty {
      // A rule hides only the writes after its start.
      try await tables.endRules()
      try await tables.keepOldVersions()
    }
    let error = failure == .slowBatch ? "partial-batch" : Self.error(for: cue, call.kind)
    let isStale = attempt.failure == .staleRead
    var answer = try await pages.answer(call, noting: &attempt) {
      try await self.send($0, error: error, failure: failure)
    }
    if failure == .cancelled { answer.body = Self.throttled(answer.body) }
    if failure == .laggingRead {
      hasLagged = true
      try await tables.endRules()
    }
    // No failure fits a list of one table.
    if call.operation == "ListTables", attempt.page?.start == nil, attempt.page?.canGrow != true, attempt.failure == nil
    {
      return answer
    }
    if error != nil || isStale, answer.header("x-gantry-injected") == nil { attempt.failure = nil }
    if cue.failure?.closesShard == true, !rollover.hasClosed { attempt.failure = nil }
    attempt.note(answer)
    if attempt.hasWritten {
      let new = try await tables.versions(of: written)
      attempt.changes = written.indices.filter { old[$0] != new[$0] }.map {
        VersionChange(item: written[$0], old: old[$0], new: new[$0])
      }
      versionBytes += (old + new).reduce(0) { $0 + ($1?.serialized.count ?? 0) }
    }
    attempt.time = Double(EpochTime.nowMs) / 1_000
    attempts.append(attempt)
    if failures.has(.overtaken) { await threads.end(attempt) }
    let isLost = error == nil && [.lostAnswer, .unknownOutcome, .killed].contains(cue.failure?.recorded)
    return isLost ? nil : answer
  }

  private func isSlow(_ attempt: Attempt, _ cue: Cue) -> Bool {
    if cue.failure == .slowBatch { slowBatch = (attempt, ExploreLimits.slowBatchesMax) }
    guard let (last, left) = slowBatch, left > 0, last.process == attempt.process,
      last.call.operation == attempt.call.operation, attempt.items.contains(where: last.items.contains)
    else { return false }
    slowBatch = (attempt, left - 1)
    return true
  }

  private func noteExpiry(at call: WaitingCall, in attempt: inout Attempt) async throws {
    let isNew = !expiringTables[attempt.process, default: []].isSuperset(of: call.tables)
    guard attempt.failure == .expired || failures.steps.isEmpty && isNew else { return }
    let items = ExpiredItems(tables: tables, call: call)
    attempt.expiry = try await items.expiry(at: attempt, after: attempts)
    if attempt.expiry != nil { expiringTables[attempt.process, default: []].formUnion(call.tables) }
    if attempt.expiry?.isOver != true { attempt.failure = nil }
    if let counterpart = failures.counterpart { try await items.prepare(counterpart, at: attempt) }
  }

  /// The cluster cancels a transaction on demand only for a conflict.
  private static func throttled(_ cancellation: [UInt8]) -> [UInt8] {
    let text = String(decoding: cancellation, as: UTF8.self).replacing("TransactionConflict", with: "ThrottlingError")
    let message = "Throughput exceeds the current capacity of your table or index."
    return Array(text.replacing("Transaction is ongoing for the item", with: message).utf8)
  }

  private func send(_ call: WaitingCall, error: String? = nil, failure: FailureKind? = nil) async throws -> HTTPResponse
  {
    guard failures.closesShard, call.kind == .stream || call.operation == "DescribeStream" else {
      return try await tables.send(
        call, error: error, isStale: failure?.recorded == .staleRead, itemShare: failure == .slowBatch ? 1 : nil)
    }
    var real = call
    real.request.body = rollover.translated(call.body).serialized
    var answer = try await tables.send(real, error: error)
    guard answer.status == 200 else { return answer }
    var body = try JSONValue(parsing: answer.body)
    while let next = rollover.request(skipping: body, to: call.body) {
      real.request.body = next.serialized
      answer = try await tables.send(real)
      guard answer.status == 200 else { return answer }
      body = try JSONValue(parsing: answer.body)
    }
    if failure?.closesShard == true, let shard = body["StreamDescription"]?["Shards"]?[0]?["ShardId"] {
      try await closeBeforeNewestRecord(shard, like: call)
    }
    answer.body = rollover.translated(body, to: call.body, closes: failure?.closesShard == true).serialized
    return answer
  }

  /// - Parameter call: the application's `DescribeStream`, which lends its stream and its headers.
  private func closeBeforeNewestRecord(_ shard: JSONValue, like call: WaitingCall) async throws {
    func ask(_ operation: String, _ request: JSONValue) async throws -> JSONValue {
      var own = call
      own.request.headers.removeAll { $0.name.lowercased() == "x-amz-target" }
      own.request.headers.append(("x-amz-target", "DynamoDBStreams_20120810.\(operation)"))
      own.request.body = request.serialized
      return try JSONValue(parsing: try await tables.send(own).body)
    }
    let start = JSONValue(fields: [
      "StreamArn": call.body["StreamArn"], "ShardId": shard, "ShardIteratorType": .text("TRIM_HORIZON"),
    ])
    let iterator = try await ask("GetShardIterator", start)["ShardIterator"]
    let page = try await ask("GetRecords", JSONValue(fields: ["ShardIterator": iterator]))
    if let name = shard.text { rollover.close(name, beforeLastOf: page["Records"]?.elements ?? []) }
  }

  func add(mocked attempt: Attempt) { attempts.append(attempt) }

  /// The written items, and the first megabyte of each table that was used.
  func storedItems() async throws -> [(name: ItemName, version: JSONValue)] {
    var items = Dictionary(attempts.flatMap(\.changes).map { ($0.item, $0.new) }) { _, last in last }
    for (table, call) in usedTables {
      items.merge(try await tables.firstItems(of: table, like: call)) { _, scanned in scanned }
    }
    return items.compactMap { name, version in version.map { (name, $0) } }
      .sorted { ($0.name.table, $0.name.key.compact) < ($1.name.table, $1.name.key.compact) }
  }

  var hasUnreadChild: Bool { rollover.hasClosed && !rollover.isChildRead }

  var isFull: Bool { attempts.count >= ExploreLimits.attemptsMax || versionBytes >= ExploreLimits.versionBytesMax }

  private static func error(for cue: Cue, _ kind: CallKind) -> String? {
    switch cue.failure {
    case .throttled: kind == .stream ? "ThrottlingException" : "ProvisionedThroughputExceededException"
    case .unknownOutcome: cue.isRetry ? "InternalServerError" : nil
    case .inProgress: cue.isRetry ? "TransactionInProgressException" : nil
    case .partialBatch: "partial-batch"
    case .conflict, .cancelled: "transaction-conflict"
    default: nil
    }
  }
}
