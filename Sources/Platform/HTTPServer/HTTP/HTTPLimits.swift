/// Every bound of the HTTP servers, with its unit last in the name.
public struct HTTPLimits: Sendable {
  /// Header names and values together. A request line longer than the same is refused too.
  public var headerBlockBytesMax = 16 * 1024
  public var headerFieldsMax = 64
  /// DynamoDB's own bound of a request.
  public var bodyBytesMax = 16 << 20
  /// Bodies of all connections together that are being received or served; beyond it requests are refused.
  public var bodyBytesInFlightMax = 512 << 20
  /// Large bodies and fetched items that operations work on, after decompression; beyond it further large ones are refused.
  public var bodyBytesServedMax: Int = 256 << 20
  /// Answers of all connections together that clients have not taken. Beyond it, requests that may have long answers are
  /// refused.
  public var answerBytesWaitingMax = 256 << 20
  /// Requests of one connection that wait for their answer; at that number it is not read any further.
  public var inFlightPerConnectionMax = 64
  /// One read may hold more pipelined requests than the connection may have in flight; beyond this they are refused.
  public var queuedPerConnectionMax = 1_024
  /// Requests of the process that wait for their answer; beyond it they are refused.
  public var inFlightPerProcessMax = 16_384
  /// Beyond this number of them, the API refuses requests for the tables that have long queues.
  public var crowdedRequestsMin = 4_096
  /// Open connections of the server; beyond it a connection is answered with the reason and closed.
  public var connectionsMax = 8_192
  /// What a client may send on one HTTP/2 stream before it is read.
  public var windowBytes = 1 << 20
  /// The same on all streams of an HTTP/2 connection together.
  public var connectionWindowBytes = 4 << 20
  /// A connection without a request or an answer under way is closed after this time.
  public var idleTimeoutMs: UInt64 = 180_000
  /// From the first byte of a request to the end of its header block.
  public var headerTimeoutMs: UInt64 = 10_000
  /// From the header block to the last byte of the body.
  public var bodyTimeoutMs: UInt64 = 60_000
  /// How long a client may take nothing of its answers.
  public var writeTimeoutMs: UInt64 = 30_000
  /// How long a connection that is being closed takes what the client still sends, so that the answer arrives before
  /// a reset.
  public var drainTimeoutMs: UInt64 = 2_000
  /// How often deadlines are looked at.
  public var sweepIntervalMs: UInt64 = 500
  /// How long a graceful shutdown waits for answers under way.
  public var shutdownTimeoutMs: UInt64 = 10_000

  public init() {}
}
