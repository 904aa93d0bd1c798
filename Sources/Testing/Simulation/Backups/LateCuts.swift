import Environment
import Messages

/// Some shards hear late that a cut begins. Only then can a write and its effect both fall between the pauses of two shards.
extension Request {
  /// Long enough for some writes, and within the patience of the shards that pause already.
  static let lateCutDelay: Span = .milliseconds(12)

  /// True for one in three, spread over the shards.
  var beginsACutLate: Bool {
    guard case .feature(is BeginCut) = operation else { return false }
    return ((id &* 0x9E37_79B9_7F4A_7C15) >> 32) % 3 == 0
  }
}
