internal import Load

/// Calls of ZooKeeper's client protocol (3.8, `zookeeper.jute`). A key is a node below the root.
///
/// A call's body is its request without length and `xid`: the operation's code, then its record. Integers are
/// big-endian, and texts and buffers follow their length.
enum ZooKeeperCalls {
  /// The method of a read before which the session sends a `sync`.
  static let syncedRead: String = "sync, getData"
  static let multi: String = "multi"

  private enum Code: Int32 {
    case create = 1
    case getData = 4
    case setData = 5
    case sync = 9
    case multi = 14
  }

  /// `SyncRequest { path }`. A server catches up with the leader as a whole, whatever the path.
  static let sync: [UInt8] = integer(Code.sync.rawValue) + path([])

  /// `SetDataRequest { path, data, version }`, for any version.
  static func set(_ key: [UInt8], _ value: [UInt8]) -> WireCall {
    WireCall("setData", body: Array([integer(Code.setData.rawValue), path(key), buffer(value), integer(-1)].joined()))
  }

  /// `GetDataRequest { path, watch }`.
  static func get(_ key: [UInt8]) -> WireCall {
    WireCall("getData", body: integer(Code.getData.rawValue) + path(key) + [0])
  }

  static func syncAndGet(_ key: [UInt8]) -> WireCall { WireCall(syncedRead, body: get(key).body) }

  /// Each `CreateRequest { path, data, acl, flags }` follows a `MultiHeader { type, done, err }`.
  static func createAll(_ rows: [KeyedValue]) -> WireCall {
    let allPermissions: Int32 = 31
    let access: [[UInt8]] = [integer(1), integer(allPermissions), buffer("world".utf8), buffer("anyone".utf8)]
    var parts: [[UInt8]] = [integer(Code.multi.rawValue)]
    for row in rows {
      parts += [integer(Code.create.rawValue), [0], integer(-1), path(row.key), buffer(row.value)]
      parts += access + [integer(0)]
    }
    parts += [integer(-1), [1], integer(-1)]
    return WireCall(multi, body: Array(parts.joined()))
  }

  private static func path(_ key: [UInt8]) -> [UInt8] { buffer([UInt8(ascii: "/")] + key) }

  private static func buffer(_ bytes: some Collection<UInt8>) -> [UInt8] { integer(Int32(bytes.count)) + bytes }

  private static func integer(_ value: Int32) -> [UInt8] { withUnsafeBytes(of: value.bigEndian) { Array($0) } }
}
