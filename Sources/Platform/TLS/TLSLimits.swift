internal import NIOCore

enum TLSLimits {
  static let fileBytesMax: Int = 4 << 20
  /// A server closes a connection whose handshake takes longer.
  static let handshakeTimeout: TimeAmount = .seconds(10)
  /// Refused files are read again after this time even if they are unchanged: a certificate may have become valid.
  static let retryAfter: TimeAmount = .seconds(1)
  /// The log warns of a certificate that has less time left, and repeats that at this interval.
  static let expiryWarningSeconds = 30 * 86_400
  static let expiryWarningInterval = TimeAmount.hours(6)
  /// RFC 8446, section 5.1.
  static let recordHeaderBytes: Int = 5
  static let recordBytesMax: Int = 1 << 14
}
