internal import Load

/// A cluster of Gantry whose clients may share connections, as those of the other systems do. AWS SDKs do not do that.
final class PipelinedGantry: SharingSystem {
  let name: String = "Gantry, pipelined"
  var notes: [String] = [
    "Gantry, pipelined: a second cluster of the same kind, whose clients may share connections. AWS SDKs do not do that."
  ]
  var connections: [Verb: Int] = [:]
  private let cluster: GantryCluster

  init(executable: String, folder: String) throws {
    cluster = try GantryCluster(executable: executable, folder: folder, name: name)
  }

  var pids: [Int32] { cluster.pids }
  var deferralMs: Int { cluster.deferralMs }

  func guarantee(of verb: Verb) -> String { cluster.guarantee(of: verb) }

  func fill(keys: Int, _ interruption: Interruption) throws { try cluster.fill(keys: keys, interruption) }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire: SharedWireSettings = SharedWireSettings(endpoint: cluster.client, connections: connections[verb] ?? 64)
    return try follow(
      settings, wire, ComparisonSource(verb, space, .dynamoDB), interruption, by: SharedWire<DynamoSession>.self)
  }

  func end() { cluster.end() }
}
