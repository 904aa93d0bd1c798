internal import Load

/// Calls of etcd's v3 API (etcd 3.4, `rpc.proto`).
enum EtcdCalls {
  static let put = "/etcdserverpb.KV/Put"
  static let range = "/etcdserverpb.KV/Range"

  /// `PutRequest { key = 1, value = 2 }`.
  static func put(_ key: [UInt8], _ value: [UInt8]) -> WireCall {
    var message = ProtobufMessage()
    message.field(1, bytes: key)
    message.field(2, bytes: value)
    return WireCall(put, body: message.bytes)
  }

  /// `RangeRequest { key = 1 }`: one key. Without `serializable = 7` the read is linearizable.
  static func get(_ key: [UInt8]) -> WireCall {
    var message = ProtobufMessage()
    message.field(1, bytes: key)
    return WireCall(range, body: message.bytes)
  }

  /// The same with `serializable = 7`: the member answers from what it has.
  static func serializableGet(_ key: [UInt8]) -> WireCall { WireCall(range, body: get(key).body + [7 << 3, 1]) }

  /// `TxnRequest { success = 2 }`, each a `RequestOp { request_put = 2 }`.
  static func putAll(_ rows: [KeyedValue]) -> WireCall {
    var message = ProtobufMessage()
    for row in rows {
      var operation = ProtobufMessage()
      operation.field(2, bytes: put(row.key, row.value).body)
      message.field(2, bytes: operation.bytes)
    }
    return WireCall("/etcdserverpb.KV/Txn", body: message.bytes)
  }

  /// Whether a `RangeResponse { header = 1, kvs = 2, … }` has a row.
  static func hasRow(_ message: UnsafeRawBufferPointer) -> Bool {
    var fields = ProtobufFields(message)
    while let number = fields.next() {
      if number == 2 { return true }
    }
    return false
  }
}
