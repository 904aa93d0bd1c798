internal import Client
internal import Glibc
internal import Items
internal import Load

/// Three nodes and a coordinator, by `gantry cluster up`.
final class GantryCluster: MeasuredSystem {
  private static let upTimeoutMs = 60_000
  private static let defaultTopology = """
    regions:
      - name: us-east-1
        nodes: [{name: n1}, {name: n2}, {name: n3}]
        coordinators: [{name: c1}]

    """

  let name: String
  /// A shard flushes what it holds in memory 5 s after its last write.
  let deferralMs: Int = 5_200
  let notes: [String]
  private(set) var pids: [Int32] = []
  private(set) var nodePIDs: [Int32] = []
  private let executable: String
  private let data: String
  private let output: String
  private var endpoint: Endpoint?

  /// - Parameter folder: holds its data; the caller removes it.
  init(executable: String, folder: String, name: String = "Gantry", isTuned: Bool = false) throws {
    notes = [
      isTuned
        ? "\(name): the topology `compact`, in which one node leads all shards."
        : "Gantry: three nodes and a coordinator with default settings, driven over HTTP/1.1."
    ]
    self.name = name
    self.executable = executable
    data = folder + "/gantry-" + String(name.filter { $0.isLetter || $0.isNumber })
    output = data + ".out"
    do {
      if !isTuned { try Files.write(Self.defaultTopology, to: data + ".yaml") }
      try start(topology: isTuned ? "compact" : data + ".yaml")
      try makeTable()
    } catch {
      end()
      throw error
    }
  }

  private func start(topology: String) throws {
    let up = try ChildProcess(
      executable,
      ["cluster", "up", "--topology", topology, "--port", "0", "--detach", "--json", "--data", data], output: output)
    do {
      try up.waitForSuccess(timeoutMs: Self.upTimeoutMs)
    } catch {
      throw ComparisonError("\(error): \(Files.text(output + ".err") ?? "")")
    }
    guard let region = try JSONValue(parsing: Files.bytes(output) ?? [])["regions"]?[0],
      let endpoint = region["endpoint"]?.text.flatMap({ Endpoint($0) })
    else { throw ComparisonError("gantry cluster up --json did not describe its endpoint") }
    self.endpoint = endpoint
    let processes = (region["nodes"]?.elements ?? []) + (region["coordinators"]?.elements ?? [])
    pids = processes.compactMap { $0["pid"]?.integer }.map { Int32($0) }
    nodePIDs = Array(pids.prefix(region["nodes"]?.elements?.count ?? 0))
  }

  var client: Endpoint {
    guard let endpoint else { fatalError("A cluster that is up has an endpoint.") }
    return endpoint
  }

  private func makeTable() throws { try DynamoTable.make(at: client) }

  func guarantee(of verb: Verb) -> String {
    switch verb {
    case .put: "`PutItem`: linearizable, synced on a majority"
    case .get: "`GetItem` with `ConsistentRead`: linearizable"
    case .staleGet: "`GetItem`: may be stale"
    }
  }

  func fill(keys: Int, _ interruption: Interruption) throws {
    try fill(from: DynamoTable.fill(order: DynamoTable.storedOrder(keys: keys)), interruption)
  }

  func fill(from source: FillSource, _ interruption: Interruption) throws {
    try fill(from: source, clients: 32, HTTPWireSettings(endpoints: [client]), interruption, by: DynamoWire.self)
  }

  /// Runs `gantry load` against this cluster, and returns its standard output.
  func load(_ arguments: [String], _ interruption: Interruption) throws -> [UInt8] {
    let path: String = output + ".load"
    let endpoint: [String] = ["--endpoint", "http://\(client.host):\(client.port)"]
    let load = try ChildProcess(executable, ["load"] + endpoint + arguments, output: path)
    defer { load.end() }
    while load.isRunning {
      try interruption.check()
      usleep(50_000)
    }
    do {
      try load.waitForSuccess(timeoutMs: 0)
    } catch {
      throw ComparisonError("gantry load failed: \(Files.lastLines(path + ".err"))")
    }
    return Files.bytes(path) ?? []
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: client, connections: settings.clients)
    return try follow(
      settings, wire, ComparisonSource(verb, space, .dynamoDB), interruption, by: SharedWire<DynamoSession>.self)
  }

  func end() {
    let down = try? ChildProcess(
      executable, ["cluster", "down", "--wipe", "--data", data], output: output + ".down")
    try? down?.waitForSuccess(timeoutMs: Self.upTimeoutMs)
  }
}
