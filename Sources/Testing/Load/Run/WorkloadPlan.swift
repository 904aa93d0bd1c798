public import Client
package import Items
internal import TableKit

/// A workload against the DynamoDB API of some endpoints: what `gantry load` does, and what drills do under faults.
public struct WorkloadPlan: Sendable {
  public var workload: Workload
  public var wire: HTTPWireSettings
  public var settings: LoadSettings
  /// Of the operations and the rows.
  public var seed: UInt64
  public var prices: PriceList = .builtIn
  /// How many regions hold the tables, for the cost. By default those of the endpoints.
  public var regions: Int
  /// Whether the replicas in the endpoints' regions are strongly consistent.
  public var isStrong = false
  /// Whether some operations are timed, so that the report can explain its tail.
  package var explainsTail = true
  /// The tables as the service describes them. With them, the report says at which rate Amazon would throttle.
  package var descriptions: [JSONValue]?
  /// Whether the first endpoint is Gantry's. Only that is asked for the units of each index: some services refuse the question.
  private(set) var isAtGantry = false

  public init(_ workload: Workload, _ wire: HTTPWireSettings, _ settings: LoadSettings, seed: UInt64 = 1) {
    self.workload = workload
    self.wire = wire
    self.settings = settings
    self.seed = seed
    regions = Set(wire.targets.map(\.region)).count
  }

  /// Throws where the plan asks for what cannot be done, so that nothing need be prepared.
  public func check() throws(LoadError) {
    try settings.check()
    if isStrong, regions != 3 { throw LoadError("a strong table needs endpoints in three regions, each as REGION=URL") }
    if isStrong, workload.isTransactional { throw LoadError("a strong table takes no transactions") }
    if settings.keepsHistory, !hasHistory {
      throw LoadError("the workload \(workload.name) has no history to check; use 'registers' or 'transfer'")
    }
  }

  /// Those that were described, or else as the workload would create them.
  var designs: [TableDesign] {
    (descriptions ?? workload.tables.map { JSONValue(filled: $0.request) }).compactMap(TableDesign.init)
  }

  /// Fetches ``descriptions`` and ``isAtGantry``. A caller may lack the right to describe a table, so its planned form stands in.
  package mutating func describeTables() async {
    (descriptions, isAtGantry) = await HTTPClient.during { [self] http in
      let client = clients(http: http, skipsErrorRules: true)[0]
      var found: [JSONValue] = []
      for table in workload.tables {
        found.append((try? await client.description(of: table.name)) ?? JSONValue(filled: table.request))
      }
      let greeting = try? await http.get("/", from: client.endpoint(of: .tables))
      return (found, greeting?.header("server") == "Gantry")
    }
  }

  private var hasHistory: Bool {
    if case .transfer = workload.content { return true }
    var source = workload.source(seed: seed, thread: 0, threads: 1)
    return source.next().call.history != nil
  }

  /// Whether the first operations, which stand for all, write anything.
  package var writes: Bool {
    if workload.hasTemplates { return workload.mayWrite }
    var source = workload.source(seed: seed, thread: 0, threads: 1)
    return (0..<1_000).contains { _ in !source.next().call.isRead }
  }

  /// For the tables: one for each region, in the order of the endpoints; each calls whichever of its endpoints answers.
  public func clients(http: HTTPClient, skipsErrorRules: Bool = false) -> [DynamoClient] {
    var regions: [String] = []
    for target in wire.targets where !regions.contains(target.region) { regions.append(target.region) }
    return regions.map { region in
      let endpoints = wire.targets.filter { $0.region == region }.map(\.endpoint)
      return DynamoClient(
        endpoints: endpoints, region: region, credentials: wire.credentials, http: http,
        skipsErrorRules: skipsErrorRules)
    }
  }

  /// The first region's.
  public func client(http: HTTPClient) -> DynamoClient { clients(http: http)[0] }

  /// - Parameter http: its owner shuts it down.
  public func preparation(http: HTTPClient) -> Preparation {
    // Of several, the next one is tried sooner than the same again.
    let retries: RetryPolicy = wire.targets.count > 1 ? .none : .standard
    let clients = wire.targets.map {
      DynamoClient(
        endpoint: $0.endpoint, region: $0.region, credentials: wire.credentials, http: http, retries: retries)
    }
    var preparation = Preparation(
      workload, seed: seed, clients: clients, workers: settings.clients, home: { wire.home(of: $0) })
    preparation.strongRegions = isStrong ? self.clients(http: http) : []
    return preparation
  }
}
