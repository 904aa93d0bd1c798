public import NIOCore
internal import ReportKit

/// What came back for a call.
public struct WireAnswer {
  /// Nil where the service did what it was asked.
  public var failure: WireFailure?
  /// The answer's bytes, where there are any; held no longer than the call of `answered` takes.
  public var body: ByteBuffer
  /// Capacity units that the call consumed, as the service told; 0 where it was not asked for.
  public var capacityUnits: Double
  /// The header `Server-Timing`.
  var timing: String?

  public init(body: ByteBuffer, capacityUnits: Double = 0) {
    failure = nil
    self.body = body
    self.capacityUnits = capacityUnits
  }

  public init(_ failure: WireFailure) {
    self.failure = failure
    body = ByteBuffer()
    capacityUnits = 0
  }
}

/// Why a call was not done, or not known to be.
public struct WireFailure: Error, Sendable, Equatable {
  public enum Effect: Sendable, Equatable {
    /// The service did not act on the call, and never will.
    case none
    /// The service may have acted, or may still.
    case unknown
  }

  /// As reports count it: the service's own code, ``timeout`` or ``connection``.
  public var type: String
  public var effect: Effect
  /// Whether the same call may succeed a little later, so that an SDK would send it again.
  public var isTransient: Bool
  /// Of a cancelled transaction: the code for each of its items.
  var reasons: [String] = []
  /// The first one that the service gave, such as `IndexWriteKeyRangeThroughputExceeded`.
  var throttlingReason: String?

  public init(_ type: String, effect: Effect, isTransient: Bool) {
    self.type = type
    self.effect = effect
    self.isTransient = isTransient
  }

  /// No answer within the time allowed.
  public static let timeout = WireFailure("timeout", effect: .unknown, isTransient: true)
  /// The service says that it did the call, and answers with what is no answer to it. A client takes such an answer, or
  /// fails over it; it does not ask again.
  public static let wrongAnswer = WireFailure("malformed", effect: .unknown, isTransient: false)
  /// The connection was lost with the call under way.
  public static let connection = WireFailure("connection", effect: .unknown, isTransient: true)
  /// No endpoint took the connection, so that nothing was sent.
  public static let noConnection = WireFailure("connection", effect: .none, isTransient: true)
  /// A batch that came back with some of its items.
  static let unprocessed = WireFailure(TimePart.unprocessedCode, effect: .none, isTransient: false)
}

extension ItemRefusals {
  init?(_ failure: WireFailure) { self.init(error: failure.type, reasons: failure.reasons) }
}

extension TimePart {
  init(after failure: WireFailure) {
    self.init(afterError: failure.type, reasons: failure.reasons, throttlingReason: failure.throttlingReason)
  }
}
