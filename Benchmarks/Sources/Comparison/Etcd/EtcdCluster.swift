internal import Client
internal import Items
internal import Load

/// Three members of etcd on loopback, driven at their leader.
final class EtcdCluster: SharingSystem {
  private static let versionTimeoutMs = 30_000
  /// What it may store; the default of 2 GiB would end a long comparison. It changes nothing about speed.
  private static let quotaBytes = 8 << 30

  let name = "etcd"
  var notes: [String] = []
  private let members = Members(of: "etcd")
  private let executable: String
  private let folder: String
  /// Three for clients, then three for peers.
  private let ports: [Int]
  var connections: [Verb: Int] = [:]

  /// - Parameter folder: holds its data; the caller removes it.
  init(executable: String, folder: String, _ interruption: Interruption) throws {
    (self.executable, self.folder, ports) = (executable, folder, try LocalPorts.pick(6))
    notes = [
      "etcd \(try Self.version(executable, folder)): three members with default settings but for a larger storage quota, "
        + "restarted after the fill and driven at the leader."
    ]
    do {
      try start(interruption)
    } catch {
      end()
      throw error
    }
  }

  var pids: [Int32] { members.pids }

  private func start(_ interruption: Interruption) throws {
    let names = ["m1", "m2", "m3"]
    let peers = zip(names, ports[3...]).map { "\($0)=http://127.0.0.1:\($1)" }.joined(separator: ",")
    for (index, name) in names.enumerated() {
      let client = "http://127.0.0.1:\(ports[index])"
      let peer = "http://127.0.0.1:\(ports[3 + index])"
      try members.start(
        executable,
        [
          "--name", name, "--data-dir", "\(folder)/\(name)", "--listen-client-urls", client,
          "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
          "--initial-cluster", peers, "--initial-cluster-state", "new", "--quota-backend-bytes", "\(Self.quotaBytes)",
        ], output: "\(folder)/\(name).out")
    }
    _ = try waitForLeader(interruption)
  }

  private static func version(_ executable: String, _ folder: String) throws -> String {
    let output = "\(folder)/etcd-version.out"
    try ChildProcess(executable, ["--version"], output: output).waitForSuccess(timeoutMs: versionTimeoutMs)
    let line = Files.text(output)?.split(separator: "\n").first ?? ""
    return String(line.split(separator: " ").last ?? "of an unknown version")
  }

  // MARK: The leader

  private func waitForLeader(_ interruption: Interruption) throws -> Endpoint {
    try members.wait(for: "leader", interruption) { try? leader() }
  }

  /// The member that says that it leads, asked by the JSON gateway.
  private func leader() throws -> Endpoint? {
    let endpoints = ports[..<3].map { Endpoint(host: "127.0.0.1", port: $0) }
    return try blocking {
      let http = HTTPClient()
      var leader: Endpoint?
      for endpoint in endpoints {
        let answer = try? await http.post("/v3/maintenance/status", body: Array("{}".utf8), to: endpoint)
        guard let answer, answer.status == 200, let status = try? JSONValue(parsing: answer.body) else { continue }
        if let own = status["header"]?["member_id"]?.text, own == status["leader"]?.text { leader = endpoint }
      }
      await http.shutDown()
      return leader
    }
  }

  // MARK: Loads

  func guarantee(of verb: Verb) -> String {
    switch verb {
    case .put: "`Put`: linearizable, synced on a majority"
    case .get: "`Range`: linearizable"
    case .staleGet: "`Range` with `serializable`: may be stale"
    }
  }

  func fill(keys: Int, _ interruption: Interruption) throws {
    // A transaction has at most 128 operations.
    let source = FillSource(order: Array(0..<keys), rowsPerCall: 125, call: EtcdCalls.putAll)
    let wire = SharedWireSettings(endpoint: try waitForLeader(interruption), connections: 1)
    try fill(from: source, clients: 16, wire, interruption, by: GRPCWire.self)
    // The fill enlarges a buffer that etcd 3.4 copies for every read. Only a restart shrinks it.
    members.end()
    try start(interruption)
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: try waitForLeader(interruption), connections: connections[verb] ?? 64)
    return try follow(settings, wire, ComparisonSource(verb, space, .etcd), interruption, by: GRPCWire.self)
  }

  func end() { members.end() }
}
