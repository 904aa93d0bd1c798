internal import Coordinator
internal import Environment
internal import Messages

/// Tells a client where the time of its request went (docs/operating/traces.md). It holds no key, value or table name.
struct TimingHeader {
  static let name = "server-timing"
  /// A request asks for it with this header, whatever its value.
  static let requestName = "x-gantry-timing"

  private(set) var value = ""
  private let coordinator: String
  private let nodeName: (CallAttempt) -> String

  init(coordinator: String, total: Span, nodeName: @escaping (CallAttempt) -> String) {
    self.coordinator = coordinator
    self.nodeName = nodeName
    value.reserveCapacity(256)
    add("gantry", total, coordinator)
  }

  mutating func add(_ split: TimeSplit) {
    for part in split.parts {
      let fallback = part.cause == .queue ? coordinator : ""
      add(part.cause.rawValue, part.time, part.attempt.map(nodeName) ?? fallback)
    }
  }

  /// Adds what the attempt has learnt of its shard and its node.
  mutating func addState(seenBy attempt: CallAttempt) {
    guard !attempt.isToQuorum else { return }
    // Only a leader makes a log entry.
    if attempt.timing?.index ?? 0 > 0 { add("shard-\(attempt.shard.rawValue)", nil, nodeName(attempt)) }
    if attempt.term > 0 { add("term-\(attempt.shard.rawValue)", nil, "\(attempt.term)") }
    if attempt.metMerge { add("merge", nil, nodeName(attempt)) }
  }

  mutating func add(shardCount: Int) { add("shards", nil, "\(shardCount)") }

  private mutating func add(_ name: String, _ time: Span?, _ description: String) {
    if !value.isEmpty { value += ", " }
    value += name
    if let time {
      let (ms, microseconds) = (time.nanoseconds / 1_000).quotientAndRemainder(dividingBy: 1_000)
      value += ";dur=\(ms).\(String(1_000 + microseconds).dropFirst())"
    }
    value += ";desc=\""
    value += String(decoding: description.utf8.filter(Self.isPlain), as: UTF8.self)
    value += "\""
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    (byte | 0x20) &- UInt8(ascii: "a") < 26 || byte &- UInt8(ascii: "0") < 10 || "-_.".utf8.contains(byte)
  }
}
