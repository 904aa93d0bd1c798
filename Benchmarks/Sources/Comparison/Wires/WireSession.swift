internal import Client
internal import Load
internal import NIOCore

/// The answer to the call of a slot.
struct SlotAnswer {
  var slot: Int
  var answer: WireAnswer
}

/// The protocol of one connection, as a synchronous state machine without sockets. A slot is a place for one call under
/// way, numbered from 0.
protocol WireSession: AnyObject, SendableMetatype {
  init(slots: Int, endpoint: Endpoint)
  func isBusy(_ slot: Int) -> Bool
  /// Queues a call in a slot that has none.
  func submit(_ call: WireCall, slot: Int)
  /// Gives the slot's call up; nothing is told of it any more.
  func cancel(slot: Int)
  /// Takes what arrived, and appends the calls that ended; false where the connection is of no more use.
  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool
  /// Appends what can be sent now; false where the session is broken.
  func produce(into output: inout ByteBuffer) -> Bool
}

extension WireFailure {
  /// A read did not find its row, although every row was written before.
  static let missing = WireFailure("missing", effect: .none, isTransient: false)
}
