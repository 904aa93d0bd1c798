internal import Client
internal import Items
internal import Load

/// Three members of etcd on loopback, driven at their leader.
final class EtcdCluster: SharingSystem {
  private static let upTimeoutMs = 30_000
  /// What it may store; the default of 2 GiB would end a long comparison. It changes nothing about speed.
  private static let quotaBytes = 8 << 30

  let name = "etcd"
  var notes: [String] = []
  private var members: [ChildProcess] = []
  private var endpoints: [Endpoint] = []
  var connections: [Verb: Int] = [:]

  /// - Parameter folder: holds its data; the caller removes it.
  init(executable: String, folder: String, _ interruption: Interruption) throws {
    do {
      try start(executable, folder)
      _ = try waitForLeader(interruption)
    } catch {
      end()
      throw error
    }
  }

  var pids: [Int32] { members.map(\.pid) }

  private func start(_ executable: String, _ folder: String) throws {
    let version = try Self.version(executable, folder)
    notes = [
      "etcd \(version): three members with default settings but for a larger storage quota, driven at the leader."
    ]
    let ports = try LocalPorts.pick(6)
    let names = ["m1", "m2", "m3"]
    let peers = zip(names, ports[3...]).map { "\($0)=http://127.0.0.1:\($1)" }.joined(separator: ",")
    for (index, name) in names.enumerated() {
      let client = "http://127.0.0.1:\(ports[index])"
      let peer = "http://127.0.0.1:\(ports[3 + index])"
      endpoints.append(Endpoint(host: "127.0.0.1", port: ports[index]))
      members.append(
        try ChildProcess(
          executable,
          [
            "--name", name, "--data-dir", "\(folder)/\(name)", "--listen-client-urls", client,
            "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", peers, "--initial-cluster-state", "new", "--quota-backend-bytes",
            "\(Self.quotaBytes)",
          ], output: "\(folder)/\(name).out"))
    }
  }

  private static func version(_ executable: String, _ folder: String) throws -> String {
    let output = "\(folder)/etcd-version.out"
    try ChildProcess(executable, ["--version"], output: output).waitForSuccess(timeoutMs: upTimeoutMs)
    let line = Files.text(output)?.split(separator: "\n").first ?? ""
    return String(line.split(separator: " ").last ?? "of an unknown version")
  }

  // MARK: The leader

  private func waitForLeader(_ interruption: Interruption) throws -> Endpoint {
    let deadline = ContinuousClock.now + .milliseconds(Self.upTimeoutMs)
    while ContinuousClock.now < deadline {
      try interruption.check()
      guard members.allSatisfy(\.isRunning) else { throw ComparisonError("a member of etcd has ended") }
      if let leader = try leader() { return leader }
    }
    throw ComparisonError("etcd has no leader after \(Self.upTimeoutMs) ms")
  }

  /// The member that says that it leads, asked by the JSON gateway.
  private func leader() throws -> Endpoint? {
    let endpoints = endpoints
    return try blocking {
      let http = HTTPClient()
      var leader: Endpoint?
      for endpoint in endpoints {
        let answer = try? await http.post("/v3/maintenance/status", body: Array("{}".utf8), to: endpoint)
        guard let answer, answer.status == 200, let status = try? JSONValue(parsing: answer.body) else { continue }
        if let own = status["header"]?["member_id"]?.text, own == status["leader"]?.text { leader = endpoint }
      }
      await http.shutDown()
      if leader == nil { try? await Task.sleep(for: .milliseconds(50)) }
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
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: try waitForLeader(interruption), connections: connections[verb] ?? 64)
    return try follow(settings, wire, ComparisonSource(verb, space, .etcd), interruption, by: GRPCWire.self)
  }

  func end() {
    for member in members { member.end() }
  }
}
