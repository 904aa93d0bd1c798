internal import Client
internal import Load
internal import NIOCore

/// Unary gRPC calls over HTTP/2, each on a stream of its own.
typealias GRPCWire = SharedWire<GRPCSession>

extension GRPCSession: WireSession {
  convenience init(slots: Int, endpoint: Endpoint) {
    self.init(slots: slots, authority: "\(endpoint.host):\(endpoint.port)")
  }

  func submit(_ call: WireCall, slot: Int) { submit(call.method, call.body, slot: slot) }

  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool {
    let isSound: Bool = bytes.withUnsafeReadableBytes { receive($0) }
    for completion in takeCompletions() {
      let answer: WireAnswer = completion.reply.answer(to: method(of: completion.slot), isReset: completion.isReset)
      answers.append(SlotAnswer(slot: completion.slot, answer: answer))
    }
    return isSound
  }
}
