internal import Client
internal import Load
internal import NIOCore

/// One connection of NATS's client protocol, with requests and replies. A request's number ends its reply subject.
final class NATSSession: WireSession {
  private static let lineBytesMax: Int = 64 << 10
  private static let messageBytesMax: Int = 2 << 20

  private enum Step { case taken, incomplete, broken }

  /// Reply subjects are seen by the whole cluster, so each connection has its own.
  let inbox: String = "_INBOX." + String(UInt64.random(in: 0 ... .max), radix: 36) + "."
  /// The number of each slot's request. It leaves the slot as its remainder.
  private var requests: [Int?]
  private var sent: Int = 0
  private var input = ByteBuffer()
  private var output = ByteBuffer()

  init(slots: Int, endpoint: Endpoint) {
    requests = Array(repeating: nil, count: slots)
    output.writeString(#"CONNECT {"verbose":false,"protocol":1,"headers":true,"no_responders":true}"# + "\r\n")
    output.writeString("SUB \(inbox)* 1\r\n")
  }

  func isBusy(_ slot: Int) -> Bool { requests[slot] != nil }

  func submit(_ call: WireCall, slot: Int) {
    let number: Int = sent * requests.count + slot
    sent += 1
    requests[slot] = number
    output.writeString("PUB \(call.method) \(inbox)\(number) \(call.body.count)\r\n")
    output.writeBytes(call.body)
    output.writeStaticString("\r\n")
  }

  func cancel(slot: Int) { requests[slot] = nil }

  func produce(into bytes: inout ByteBuffer) -> Bool {
    bytes.writeBuffer(&output)
    output.clear()
    return true
  }

  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool {
    input.writeImmutableBuffer(bytes)
    defer { input.discardReadBytes() }
    while true {
      switch step(&answers) {
      case .taken: continue
      case .incomplete: return true
      case .broken: return false
      }
    }
  }

  private func step(_ answers: inout [SlotAnswer]) -> Step {
    guard let line = input.withUnsafeReadableBytes(NATSLine.init) else {
      return input.readableBytes > Self.lineBytesMax ? .broken : .incomplete
    }
    switch line.kind {
    case .error: return .broken
    case .ping: output.writeStaticString("PONG\r\n")
    case .other: break
    case .message(let number, let headerBytes, let totalBytes):
      guard headerBytes <= totalBytes, totalBytes <= Self.messageBytesMax else { return .broken }
      guard var message = input.getSlice(at: input.readerIndex + line.length, length: totalBytes + 2) else {
        return .incomplete
      }
      input.moveReaderIndex(forwardBy: totalBytes + 2)
      message.moveWriterIndex(to: totalBytes)
      let slot: Int = number % requests.count
      if requests[slot] == number {
        requests[slot] = nil
        answers.append(SlotAnswer(slot: slot, answer: Self.answer(message, headerBytes: headerBytes)))
      }
    }
    input.moveReaderIndex(forwardBy: line.length)
    return .taken
  }

  /// An error is a status after `NATS/1.0` in the headers, or JSON that has `error` before its other contents.
  private static func answer(_ message: ByteBuffer, headerBytes: Int) -> WireAnswer {
    var body: ByteBuffer = message
    if headerBytes >= 12, message.getInteger(at: 8) == UInt8(ascii: " "), let code = message.getString(at: 9, length: 3)
    {
      return WireAnswer(code == "404" ? .missing : WireFailure("nats" + code, effect: .none, isTransient: true))
    }
    body.moveReaderIndex(forwardBy: headerBytes)
    let isError: Bool = body.withUnsafeReadableBytes { bytes in
      bytes.first == UInt8(ascii: "{")
        && (0..<min(bytes.count, 80)).contains {
          bytes[$0] == UInt8(ascii: "\"") && bytes[$0...].starts(with: #""error":"#.utf8)
        }
    }
    return isError ? WireAnswer(WireFailure("refused", effect: .unknown, isTransient: true)) : WireAnswer(body: body)
  }
}
