internal import Load

/// What is done with a key.
enum Verb: String, Sendable, CaseIterable {
  case put
  /// The strongest read that the system has.
  case get
  /// The cheapest read that the system has. It may miss acknowledged writes.
  case staleGet = "stale get"
}

/// How a system is asked.
enum Dialect: Sendable { case dynamoDB, etcd, zooKeeper, nats, mongoDB }

/// The operations of one case for one system. Two sources of the same case and seed name the same keys in the same order
/// and put the same values, whatever the dialect.
struct ComparisonSource: OperationSource {
  static let valueBytes = 512
  static let table = "compare"

  let kinds: [String]
  private let verb: Verb
  private let dialect: Dialect
  private var keys: KeySequence
  private var number: UInt64 = 0
  private let template: DynamoBody

  init(_ verb: Verb, _ space: KeySpace, _ dialect: Dialect) {
    kinds = [verb.rawValue]
    self.verb = verb
    self.dialect = dialect
    keys = KeySequence(space)
    template = DynamoBody(table: Self.table)
  }

  mutating func next() -> LoadOperation {
    let key = keys.nextKey()
    number += 1
    let call: WireCall
    switch (dialect, verb) {
    case (.etcd, .put): call = EtcdCalls.put(key, Self.value(number))
    case (.etcd, .get): call = EtcdCalls.get(key)
    case (.etcd, .staleGet): call = EtcdCalls.serializableGet(key)
    case (.dynamoDB, .put): call = WireCall("PutItem", body: template.put(key, Self.value(number)))
    case (.dynamoDB, .get): call = WireCall("GetItem", body: template.get(key))
    case (.dynamoDB, .staleGet): call = WireCall("GetItem", body: template.staleGet(key))
    case (.zooKeeper, .put): call = ZooKeeperCalls.set(key, Self.value(number))
    case (.zooKeeper, .get): call = ZooKeeperCalls.syncAndGet(key)
    case (.zooKeeper, .staleGet): call = ZooKeeperCalls.get(key)
    case (.nats, .put): call = NATSCalls.put(key, Self.value(number))
    case (.nats, .get): call = NATSCalls.leaderGet(key)
    case (.nats, .staleGet): call = NATSCalls.directGet(key)
    case (.mongoDB, .put): call = MongoCalls.replace(key, Self.value(number))
    case (.mongoDB, .get): call = MongoCalls.find(key, concern: "linearizable")
    case (.mongoDB, .staleGet): call = MongoCalls.find(key, concern: "local")
    }
    return LoadOperation(kind: 0, call)
  }

  /// 512 bytes of visible ASCII, of which the first sixteen tell the number: no two values are alike.
  static func value(_ number: UInt64) -> [UInt8] {
    var bytes = [UInt8](repeating: UInt8(ascii: "v"), count: valueBytes)
    for place in 0..<16 { bytes[place] = UInt8(ascii: "a") + UInt8(number >> UInt64(60 - 4 * place) & 15) }
    return bytes
  }
}
