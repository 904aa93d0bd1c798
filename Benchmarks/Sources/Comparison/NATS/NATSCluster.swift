internal import Client
internal import Items
internal import Load
internal import NIOCore

/// Three servers of NATS on loopback with one key-value bucket, driven at the bucket's leader.
final class NATSCluster: SharingSystem {
  private typealias Wire = SharedWire<NATSSession>

  private static let names: [String] = ["nats0", "nats1", "nats2"]

  let name: String = "NATS KV"
  var notes: [String] = []
  var connections: [Verb: Int] = [:]
  private let members = Members(of: "NATS")
  /// Three for clients, three for routes.
  private let ports: [Int]

  init(executable: String, folder: String, _ interruption: Interruption) throws {
    ports = try LocalPorts.pick(6)
    do {
      try ChildProcess(executable, ["--version"], output: folder + "/nats-version").waitForSuccess(timeoutMs: 30_000)
      let version: Substring = Files.lastLines(folder + "/nats-version").drop { !$0.isNumber }
      notes = [
        "NATS \(version): three servers with `sync_interval: always`, one bucket with three replicas in files and a "
          + "history of 1, driven at the bucket's leader."
      ]
      try start(executable, folder)
      _ = try members.wait(for: "bucket", interruption) { request(NATSCalls.createBucket) }
    } catch {
      end()
      throw error
    }
  }

  var pids: [Int32] { members.pids }

  private func start(_ executable: String, _ folder: String) throws {
    let routes: String = ports[3...].map { #""nats://127.0.0.1:\#($0)""# }.joined(separator: ", ")
    for (place, name) in Self.names.enumerated() {
      let settings: String = """
        server_name: \(name)
        listen: "127.0.0.1:\(ports[place])"
        jetstream { store_dir: "\(folder)/\(name)", sync_interval: always }
        cluster { name: compare, listen: "127.0.0.1:\(ports[3 + place])", routes: [\(routes)] }

        """
      try Files.write(settings, to: "\(folder)/\(name).conf")
      try members.start(executable, ["-c", "\(folder)/\(name).conf"], output: "\(folder)/\(name).out")
    }
  }

  /// The answer of the first server; nil where there is none, or an error.
  private func request(_ call: WireCall) -> JSONValue? {
    guard let socket = BlockingSocket(port: ports[0]) else { return nil }
    let session = NATSSession(slots: 1, endpoint: Endpoint(host: "127.0.0.1", port: ports[0]))
    session.submit(call, slot: 0)
    var answers: [SlotAnswer] = []
    while answers.isEmpty {
      var output = ByteBuffer()
      guard session.produce(into: &output), socket.send(output), let bytes = socket.receive(),
        session.receive(bytes, answers: &answers)
      else { return nil }
    }
    guard answers[0].answer.failure == nil else { return nil }
    return try? JSONValue(parsing: Array(answers[0].answer.body.readableBytesView))
  }

  /// The bucket's leader, once both other replicas have caught up.
  private func leader(_ interruption: Interruption) throws -> Endpoint {
    try members.wait(for: "leader", interruption) {
      guard let cluster = request(NATSCalls.describeBucket)?["cluster"],
        cluster["replicas"]?.elements?.count(where: { $0["current"]?.bool == true }) == 2,
        let place = Self.names.firstIndex(of: cluster["leader"]?.text ?? "")
      else { return nil }
      return Endpoint(host: "127.0.0.1", port: ports[place])
    }
  }

  func guarantee(of verb: Verb) -> String {
    switch verb {
    case .put: "publish with acknowledgement: linearizable, synced on a majority"
    case .get: "`STREAM.MSG.GET` at the leader: its strongest read, but not promised to be linearizable"
    case .staleGet: "`DIRECT.GET`, the clients' default: may be stale, and may miss the client's own writes"
    }
  }

  /// Many puts under way share one sync of the log.
  func fill(keys: Int, _ interruption: Interruption) throws {
    let source = FillSource(order: Array(0..<keys), rowsPerCall: 1, call: { NATSCalls.put($0[0].key, $0[0].value) })
    let wire = SharedWireSettings(endpoint: try leader(interruption), connections: 1)
    try fill(from: source, clients: 1_000, wire, interruption, by: Wire.self)
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: try leader(interruption), connections: connections[verb] ?? 64)
    return try follow(settings, wire, ComparisonSource(verb, space, .nats), interruption, by: Wire.self)
  }

  func end() { members.end() }
}
