internal import Client
internal import Load
internal import NIOCore

/// A replica set of three members on loopback, driven at its primary. Each client has its own connection, as in MongoDB's
/// drivers: the server runs one command of a connection at a time.
final class MongoCluster: MeasuredSystem {
  private typealias Wire = SharedWire<MongoSession>
  private static let setName = "compare"
  private static let commandSecondsMax = 120

  let name = "MongoDB"
  private(set) var notes: [String] = []
  private let members = Members(of: "MongoDB")
  private let ports: [Int]

  /// - Parameter keys: decide the size of the cache. By default each member would take half of the machine's memory.
  init(executable: String, keys: Int, folder: String, _ interruption: Interruption) throws {
    ports = try LocalPorts.pick(3)
    let cacheGiB = 2 + keys / 1_000_000
    do {
      for port in ports { try start(executable, port: port, cacheGiB: cacheGiB, folder: "\(folder)/mongodb\(port)") }
      _ = try members.wait(for: "replica set", interruption) {
        Self.ask(MongoCalls.initiate(set: Self.setName, ports: ports), port: ports[0])
      }
      let version = Self.ask(MongoCalls.admin("buildInfo"), port: try primary(interruption).port)?["version"]
      notes = [
        "MongoDB \(String(decoding: version?.readableBytesView.dropFirst(4).dropLast() ?? [], as: UTF8.self)): three "
          + "members with default settings but for a cache of \(cacheGiB) GiB each, driven at the primary without "
          + "sessions. A checkpoint follows each turn of puts."
      ]
    } catch {
      end()
      throw error
    }
  }

  var pids: [Int32] { members.pids }

  func guarantee(of verb: Verb) -> String {
    switch verb {
    case .put: "`update` with `w: majority` and `j: true`: synced on a majority"
    case .get: "`find` with the read concern `linearizable`: it waits for a write to a majority"
    case .staleGet: "`find` with the read concern `local`: may be stale, or be rolled back"
    }
  }

  func fill(keys: Int, _ interruption: Interruption) throws {
    let source = FillSource(order: Array(0..<keys), rowsPerCall: 1_000, call: MongoCalls.insertAll)
    let wire = SharedWireSettings(endpoint: try primary(interruption), connections: 4)
    try fill(from: source, clients: 4, wire, interruption, by: Wire.self)
    try checkpoint()
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: try primary(interruption), connections: settings.clients)
    let report = try follow(settings, wire, ComparisonSource(verb, space, .mongoDB), interruption, by: Wire.self)
    if verb == .put { try checkpoint() }
    return report
  }

  func end() { members.end() }

  private func start(_ executable: String, port: Int, cacheGiB: Int, folder: String) throws {
    try Files.makeFolder(folder)
    let options = [
      "--replSet", Self.setName, "--dbpath", folder, "--bind_ip", "127.0.0.1", "--port", "\(port)", "--nounixsocket",
      "--wiredTigerCacheSizeGB", "\(cacheGiB)", "--logpath", folder + ".out.err", "--logappend",
      "--setParameter", "shutdownTimeoutMillisForSignaledShutdown=0",
    ]
    try members.start(executable, options, output: folder + ".out")
  }

  /// The member that takes writes, once both others follow it.
  private func primary(_ interruption: Interruption) throws -> Endpoint {
    try members.wait(for: "primary", interruption) {
      let roles = ports.map { Self.ask(MongoCalls.admin("hello"), port: $0) ?? [:] }
      guard roles.count(where: { $0["secondary"]?.isBSONTrue == true }) == 2,
        let place = roles.firstIndex(where: { $0["isWritablePrimary"]?.isBSONTrue == true })
      else { return nil }
      return Endpoint(host: "127.0.0.1", port: ports[place])
    }
  }

  /// Else the rows would be written up to a minute later, in another system's turn.
  private func checkpoint() throws {
    guard ports.allSatisfy({ Self.ask(MongoCalls.admin("fsync"), port: $0) != nil }) else {
      throw ComparisonError("a member of MongoDB made no checkpoint")
    }
  }

  /// The members of the answer; nil if the command has failed.
  private static func ask(_ call: WireCall, port: Int) -> [String: ByteBuffer]? {
    let session = MongoSession(slots: 1, endpoint: Endpoint(host: "127.0.0.1", port: port))
    var (request, answers) = (ByteBuffer(), [SlotAnswer]())
    session.submit(call, slot: 0)
    guard session.produce(into: &request), let socket = BlockingSocket(port: port, timeoutSeconds: commandSecondsMax),
      socket.send(request)
    else { return nil }
    while answers.isEmpty {
      guard let bytes = socket.receive(), session.receive(bytes, answers: &answers) else { return nil }
    }
    var found: [String: ByteBuffer] = [:]
    while let (name, value) = answers[0].answer.body.readBSONMember() { found[name] = value }
    return answers[0].answer.failure == nil ? found : nil
  }
}
