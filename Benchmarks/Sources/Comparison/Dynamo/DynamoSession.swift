internal import Client
internal import Load
internal import NIOCore

/// One HTTP/1.1 connection to Gantry, which may have several requests under way. Answers come in the order of the requests.
final class DynamoSession: WireSession {
  private static let headBytesMax: Int = 16 << 10
  private static let lengthField: [UInt8] = Array("\r\ncontent-length: ".utf8)

  private var requestHead: SDKHead
  /// Oldest first. The slot is nil for a request that was given up.
  private var asked: CircularBuffer<(slot: Int?, method: String)> = CircularBuffer()
  private var input: ByteBuffer = ByteBuffer()
  private var output: ByteBuffer = ByteBuffer()

  init(slots: Int, endpoint: Endpoint) { requestHead = SDKHead(endpoint: endpoint) }

  func isBusy(_ slot: Int) -> Bool { asked.contains { $0.slot == slot } }

  func submit(_ call: WireCall, slot: Int) {
    asked.append((slot, call.method))
    requestHead.write(operation: call.method, bodyBytes: call.body.count, into: &output)
    output.writeBytes(call.body)
  }

  func cancel(slot: Int) {
    if let place = asked.firstIndex(where: { $0.slot == slot }) { asked[place].slot = nil }
  }

  func produce(into bytes: inout ByteBuffer) -> Bool {
    bytes.writeBuffer(&output)
    output.clear()
    return true
  }

  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool {
    if input.readableBytes == 0 { input = bytes } else { input.writeImmutableBuffer(bytes) }
    while let head: (bytes: Int, bodyBytes: Int?) = input.withUnsafeReadableBytes(Self.readHead) {
      guard let bodyBytes: Int = head.bodyBytes, !asked.isEmpty else { return false }
      guard let body: ByteBuffer = input.getSlice(at: input.readerIndex + head.bytes, length: bodyBytes) else { break }
      let status: String = input.getString(at: input.readerIndex + 9, length: 3) ?? ""
      input.moveReaderIndex(forwardBy: head.bytes + bodyBytes)
      guard case (let slot?, let method) = asked.removeFirst() else { continue }
      let failure: WireFailure? =
        status == "200"
        ? DynamoWire.shortfall(of: body, to: method) : WireFailure("HTTP" + status, effect: .unknown, isTransient: true)
      answers.append(SlotAnswer(slot: slot, answer: failure.map { WireAnswer($0) } ?? WireAnswer(body: body)))
    }
    return true
  }

  /// Nil while the head is not whole. `bodyBytes` is nil for a head that is too long or names no length.
  private static func readHead(_ bytes: UnsafeRawBufferPointer) -> (bytes: Int, bodyBytes: Int?)? {
    var bodyBytes: Int?
    for place: Int in 0..<max(bytes.count - 3, 0) where bytes[place] == UInt8(ascii: "\r") {
      if bytes[place + 2] == UInt8(ascii: "\r") { return (place + 4, bodyBytes) }
      guard bytes[place...].starts(with: lengthField) else { continue }
      let digits: Slice<UnsafeRawBufferPointer> = bytes[(place + lengthField.count)...].prefix { $0 >= 0x30 }
      bodyBytes = UInt32(String(decoding: UnsafeRawBufferPointer(rebasing: digits), as: UTF8.self)).map(Int.init)
    }
    return bytes.count > headBytesMax ? (0, nil) : nil
  }
}
