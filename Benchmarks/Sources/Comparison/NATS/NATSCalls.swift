internal import Load

/// Requests to a key-value bucket of NATS (ADR-8 and ADR-31 of nats-architecture-and-design). A call's method is its
/// subject. The bucket is a stream that keeps the last message of each subject.
enum NATSCalls {
  private static let stream: String = "KV_" + ComparisonSource.table
  private static let keyPrefix: String = "$KV." + ComparisonSource.table + "."
  private static let leaderSubject: String = "$JS.API.STREAM.MSG.GET." + stream
  private static let directPrefix: String = "$JS.API.DIRECT.GET." + stream + "." + keyPrefix

  /// With the settings that clients give a bucket, and three replicas.
  static let createBucket = WireCall(
    "$JS.API.STREAM.CREATE." + stream,
    body: Array(
      #"""
      {"name":"\#(stream)","subjects":["\#(keyPrefix)>"],"storage":"file","num_replicas":3,"max_msgs_per_subject":1,
      "discard":"new","allow_direct":true,"allow_rollup_hdrs":true,"deny_delete":true}
      """#.utf8))

  static let describeBucket = WireCall("$JS.API.STREAM.INFO." + stream, body: [])

  static func put(_ key: [UInt8], _ value: [UInt8]) -> WireCall {
    WireCall(keyPrefix + String(decoding: key, as: UTF8.self), body: value)
  }

  /// Only the stream's leader answers.
  static func leaderGet(_ key: [UInt8]) -> WireCall {
    let subject: String = keyPrefix + String(decoding: key, as: UTF8.self)
    return WireCall(leaderSubject, body: Array(#"{"last_by_subj":"\#(subject)"}"#.utf8))
  }

  /// Any replica answers. Clients of NATS read this way by default.
  static func directGet(_ key: [UInt8]) -> WireCall {
    WireCall(directPrefix + String(decoding: key, as: UTF8.self), body: [])
  }
}
