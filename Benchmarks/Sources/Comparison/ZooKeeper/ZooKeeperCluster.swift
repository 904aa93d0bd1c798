internal import Client
internal import Load
internal import NIOCore

/// Three servers of ZooKeeper on loopback, driven at their leader.
final class ZooKeeperCluster: SharingSystem {
  private typealias Wire = SharedWire<ZooKeeperSession>

  let name: String = "ZooKeeper"
  let warmUpSeconds: Int = 4
  var notes: [String] = []
  var connections: [Verb: Int] = [:]
  private let members = Members(of: "ZooKeeper")
  /// Three for clients, three for followers, three for elections.
  private let ports: [Int]

  /// - Parameter keys: decide the size of the heap, which holds all data.
  init(classPath: String, keys: Int, folder: String, _ interruption: Interruption) throws {
    ports = try LocalPorts.pick(9)
    let heapMiB: Int = 512 + keys / 700
    do {
      for place in 0..<3 { try start(place, classPath, heapMiB: heapMiB, folder: "\(folder)/zookeeper\(place)") }
      let status: String = try leader(interruption).status
      let version: Substring = status.drop { !$0.isNumber }.prefix { $0.isNumber || $0 == "." }
      notes = [
        "ZooKeeper \(version): three servers with a heap of \(heapMiB) MiB each, driven at the leader after a warm-up. "
          + "The log is synced. Digests are off, and snapshots are so rare that none falls into a run."
      ]
    } catch {
      end()
      throw error
    }
  }

  var pids: [Int32] { members.pids }

  private func start(_ place: Int, _ classPath: String, heapMiB: Int, folder: String) throws {
    try Files.makeFolder(folder)
    try Files.write("\(place + 1)\n", to: folder + "/myid")
    let servers: [String] = (0..<3).map { "server.\($0 + 1)=127.0.0.1:\(ports[3 + $0]):\(ports[6 + $0])" }
    let settings: [String] = [
      "dataDir=\(folder)", "clientPortAddress=127.0.0.1", "clientPort=\(ports[place])", "tickTime=2000", "initLimit=30",
      "syncLimit=15", "maxClientCnxns=0", "admin.enableServer=false", "forceSync=yes", "digest.enabled=false",
      "snapCount=1000000000", "snapSizeLimitInKb=-1",
    ]
    try Files.write((settings + servers).joined(separator: "\n") + "\n", to: folder + "/zoo.cfg")
    let options: [String] = [
      "-Xms\(heapMiB)m", "-Xmx\(heapMiB)m", "-XX:-UsePerfData", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
    ]
    let main: String = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
    try members.start("java", options + ["-cp", classPath, main, folder + "/zoo.cfg"], output: folder + ".out")
  }

  /// The server that leads, once both others follow it.
  private func leader(_ interruption: Interruption) throws -> (endpoint: Endpoint, status: String) {
    try members.wait(for: "leader", interruption) {
      let statuses: [String] = ports[..<3].map(Self.status)
      guard statuses.count(where: { $0.contains("Mode: follower") }) == 2,
        let place = statuses.firstIndex(where: { $0.contains("Mode: leader") })
      else { return nil }
      return (Endpoint(host: "127.0.0.1", port: ports[place]), statuses[place])
    }
  }

  /// The answer to the four-letter command `srvr`; empty where there is none.
  private static func status(port: Int) -> String {
    guard let socket = BlockingSocket(port: port), socket.send(ByteBuffer(string: "srvr")) else { return "" }
    var text: String = ""
    while let bytes = socket.receive() { text += String(buffer: bytes) }
    return text
  }

  func guarantee(of verb: Verb) -> String {
    switch verb {
    case .put: "`setData`: linearizable, synced on a majority"
    case .get: "`sync`, then `getData`: current unless two servers believe that they lead, as `sync` asks no majority"
    case .staleGet: "`getData`: may be stale, but keeps the session's order"
    }
  }

  func fill(keys: Int, _ interruption: Interruption) throws {
    let source = FillSource(order: Array(0..<keys), rowsPerCall: 100, call: ZooKeeperCalls.createAll)
    let wire = SharedWireSettings(endpoint: try leader(interruption).endpoint, connections: 1)
    try fill(from: source, clients: 16, wire, interruption, by: Wire.self)
  }

  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  {
    let wire = SharedWireSettings(endpoint: try leader(interruption).endpoint, connections: connections[verb] ?? 64)
    return try follow(settings, wire, ComparisonSource(verb, space, .zooKeeper), interruption, by: Wire.self)
  }

  func end() { members.end() }
}
