/// Every bound of the client.
package enum ClientLimits {
  static let responseBytesMax = 32 << 20
  static let idleConnectionsPerHostMax = 128
  static let connectTimeoutMs: Int64 = 2_000
  /// Items in one `BatchWriteItem`, a limit of the API.
  static let batchItemsMax = 25
  /// Of such a batch as JSON, which can be many times the size of its items. The API takes 16 MB.
  package static let batchBytesMax = 15_000_000
  /// A proxy answers when it has reached the host.
  static let tunnelTimeoutMs: Int64 = 10_000
  static let tunnelAnswerBytesMax = 16 << 10
  static let unprocessedAttemptsMax = 10
}
