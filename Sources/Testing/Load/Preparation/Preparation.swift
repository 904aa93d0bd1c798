internal import Client
internal import Items
internal import OS
internal import Synchronization

/// Brings a workload's tables to the state that its operations begin with: makes those that are missing, and puts the
/// rows, many requests at a time. Rows that are there already are put again, so every run begins alike. An endpoint that
/// does not answer is passed over; where endpoints are of several regions, the tables get replicas in all of them.
public struct Preparation: Sendable {
  static let workersMax = 32
  /// How often each of several endpoints is tried: an election may be under way at all of them.
  private static let roundsMax = 8

  private let workload: Workload
  private let seed: UInt64
  private let clients: [DynamoClient]
  private let workers: Int
  private let home: @Sendable (Int) -> Int
  /// A client for each region if the tables are to be strongly consistent.
  var strongRegions: [DynamoClient] = []

  /// - Parameters:
  ///   - clients: one for each endpoint.
  ///   - workers: requests under way at a time; at most 32.
  ///   - home: the client that a worker begins with.
  init(
    _ workload: Workload, seed: UInt64, clients: [DynamoClient], workers: Int, home: @escaping @Sendable (Int) -> Int
  ) {
    precondition(!clients.isEmpty, "A preparation has an endpoint.")
    self.workload = workload
    self.seed = seed
    self.clients = clients
    self.home = home
    self.workers = max(1, min(workers, Self.workersMax))
  }

  /// - Parameter progress: a line for people, at most one a second; called on any thread, one call at a time.
  @discardableResult public func run(
    _ progress: @escaping @Sendable (String) -> Void
  ) async throws(LoadError) -> PreparedTables {
    let outcome: Outcome = await run(until: { false }, progress: progress)
    if let failure: LoadError = outcome.failure { throw failure }
    return outcome.tables
  }

  /// How far a preparation came.
  public struct Outcome: Sendable {
    /// Also after a failure, so that they can be removed.
    public var tables: PreparedTables
    public var failure: LoadError?
  }

  /// As ``run(_:)``. It puts no more rows once `isStopped` returns true.
  public func run(
    until isStopped: @escaping @Sendable () -> Bool, progress: @escaping @Sendable (String) -> Void
  ) async -> Outcome {
    var prepared: PreparedTables = PreparedTables()
    do throws(LoadError) {
      try await checkTables()
      for table in workload.tables { try await make(table, &prepared, progress) }
      try await fill(&prepared, until: isStopped, progress)
      return Outcome(tables: prepared)
    } catch {
      return Outcome(tables: prepared, failure: error)
    }
  }

  private func checkTables() async throws(LoadError) {
    var place = home(0)
    do {
      try await atNext(&place) { try await workload.checkTables(by: $0) }
    } catch let error as CallError {
      throw LoadError("the table \(workload.tables.map(\.name).joined(separator: ", ")) could not be created: \(error)")
    } catch {
      throw LoadError("\(error)")
    }
  }

  private func fill(
    _ prepared: inout PreparedTables, until isStopped: @escaping @Sendable () -> Bool,
    _ progress: @escaping @Sendable (String) -> Void
  ) async throws(LoadError) {
    guard workload.rowBatchCount > 0 else { return }
    let report = Progress(total: workload.rowBatchCount, progress)
    do {
      prepared.rows = try await withThrowingTaskGroup(of: Int.self) { group in
        for worker in 0..<workers {
          group.addTask { try await put(worker, report, until: isStopped) }
        }
        return try await group.reduce(0, +)
      }
    } catch {
      throw LoadError("the rows could not be put: \(error)")
    }
    report.finish()
  }

  private func make(_ table: Workload.Table, _ prepared: inout PreparedTables, _ progress: (String) -> Void)
    async throws(LoadError)
  {
    do {
      var place = home(0)
      var isNew = false
      try await atNext(&place) { client in
        if try await client.tableStatus(table.name) == nil {
          progress("creating the table \(table.name)")
          isNew = true
        }
        if !table.request.isEmpty {
          try await client.createTable(named: table.name, request: table.request, progress: progress)
        }
      }
      prepared.tables.append(PreparedTables.Table(name: table.name, isNew: isNew))
      if isNew, !workload.namesTable { try? await TableOwnership(of: table.name, by: clients[place])?.claim() }
      try await replicate(table.name, by: clients[place], progress)
    } catch {
      throw LoadError("the table \(table.name) could not be created: \(error)")
    }
  }

  /// One region after the other, as the API has it. A replica that is there already is left as it is: its region need not
  /// answer.
  private func replicate(_ table: String, by client: DynamoClient, _ progress: (String) -> Void) async throws {
    guard strongRegions.isEmpty else {
      progress("making \(table) strongly consistent")
      return try await client.makeStrong(
        table, with: strongRegions.filter { $0.region != client.region }, progress: progress)
    }
    var regions = [client.region]
    for other in clients where !regions.contains(other.region) {
      regions.append(other.region)
      guard try await client.replicaStatus(table, in: other.region) == nil else { continue }
      progress("creating a replica of \(table) in \(other.region)")
      try await client.createReplica(of: table, in: other.region, progress: progress)
    }
  }

  /// Returns how many rows that were.
  private func put(_ worker: Int, _ report: Progress, until isStopped: () -> Bool) async throws -> Int {
    var place = home(worker)
    var batches = workload.rows(seed: seed, thread: worker, threads: workers)
    while !isStopped(), let call = batches.next() {
      try Task.checkCancellation()
      try await atNext(&place) { try await put(call, by: $0) }
      report.count()
    }
    return batches.rowCount
  }

  /// At the endpoint in that place, or the first behind it that answers; it is the place from then on.
  private func atNext(_ place: inout Int, _ body: (DynamoClient) async throws -> Void) async throws {
    let triesMax = clients.count > 1 ? clients.count * Self.roundsMax : 1
    for tries in 1...triesMax {
      do {
        return try await body(clients[place])
      } catch let error as CallError where error.isTransient && tries < triesMax {
        place = (place + 1) % clients.count
        if tries % clients.count == 0 { try await TaskTimer.sleep(for: .milliseconds(50 * tries)) }
      }
    }
  }

  /// Sends what is left of a batch until nothing is. A service takes at least one item each time.
  private func put(_ call: WireCall, by client: DynamoClient) async throws {
    var body = call.body
    for attempt in 1...RowBatches.rowsMax {
      let answer = try JSONValue(parsing: try await client.call(call.method, body: body))
      guard let rest = answer["UnprocessedItems"], !rest.fields.isEmpty else { return }
      body = JSONValue.members(["RequestItems": rest]).serialized
      try await TaskTimer.sleep(for: .milliseconds(20 * attempt))
    }
    throw LoadError("\(client.endpoint) leaves items unprocessed again and again")
  }

  /// Counts requests and now and then says how far they are.
  private final class Progress: Sendable {
    private struct State {
      var done = 0
      var lastLine = ContinuousClock.now
    }

    private let state = Mutex(State())
    private let total: Int
    private let line: @Sendable (String) -> Void

    init(total: Int, _ line: @escaping @Sendable (String) -> Void) {
      self.total = total
      self.line = line
    }

    func count() {
      state.withLock { state in
        state.done += 1
        let now = ContinuousClock.now
        guard now - state.lastLine >= .seconds(1) else { return }
        state.lastLine = now
        line("putting rows: \(min(100, state.done * 100 / total)) %")
      }
    }

    func finish() {
      state.withLock { line("writing rows: \($0.done) requests") }
    }
  }
}
