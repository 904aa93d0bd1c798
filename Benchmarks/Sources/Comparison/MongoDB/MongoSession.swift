internal import Client
internal import Load
internal import NIOCore

/// One connection to MongoDB. Each message is an `OP_MSG`, and an answer's body is the members of its document.
///
/// ```
/// length | id | id of the request | 2013 | flags (u32 each, little-endian) | 0 (u8) | document
/// ```
final class MongoSession: WireSession {
  private static let headBytes = 21
  private static let messageBytes = headBytes + 5...1 << 20

  /// The id of each slot's request.
  private var asked: [UInt32?]
  private var lastID: UInt32 = 0
  private var input = ByteBuffer()
  private var output = ByteBuffer()

  init(slots: Int, endpoint: Endpoint) { asked = Array(repeating: nil, count: slots) }

  func isBusy(_ slot: Int) -> Bool { asked[slot] != nil }

  func submit(_ call: WireCall, slot: Int) {
    lastID += 1
    asked[slot] = lastID
    output.writeMultipleIntegers(
      UInt32(Self.headBytes + call.body.count), lastID, UInt32(0), UInt32(2_013), UInt32(0), UInt8(0),
      endianness: .little)
    output.writeBytes(call.body)
  }

  func cancel(slot: Int) { asked[slot] = nil }

  func produce(into bytes: inout ByteBuffer) -> Bool {
    bytes.writeBuffer(&output)
    output.clear()
    return true
  }

  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool {
    if input.readableBytes == 0 { input = bytes } else { input.writeImmutableBuffer(bytes) }
    while let length: UInt32 = input.getInteger(at: input.readerIndex, endianness: .little) {
      guard Self.messageBytes.contains(Int(length)) else { return false }
      guard var message = input.readSlice(length: Int(length)) else { break }
      guard let slot = asked.firstIndex(of: message.getInteger(at: 8, endianness: .little)) else { continue }
      asked[slot] = nil
      message.moveReaderIndex(forwardBy: Self.headBytes + 4)
      let answer = Self.failure(in: message).map { WireAnswer($0) } ?? WireAnswer(body: message)
      answers.append(SlotAnswer(slot: slot, answer: answer))
    }
    return true
  }

  /// An answer with `ok` may still report a failed write, or no row.
  private static func failure(in body: ByteBuffer) -> WireFailure? {
    var (rest, isOK, isMissing) = (body, false, false)
    while let (name, value) = rest.readBSONMember() {
      switch name {
      case "ok": isOK = value.isBSONTrue
      case "n": isMissing = !value.isBSONTrue
      case "cursor": isMissing = value.readableBytes < ComparisonSource.valueBytes
      case "writeErrors", "writeConcernError": return WireFailure(name, effect: .unknown, isTransient: false)
      case "codeName":
        let code = String(decoding: value.readableBytesView.dropFirst(4).dropLast(), as: UTF8.self)
        return WireFailure(code, effect: .unknown, isTransient: false)
      default: break
      }
    }
    return !isOK ? .wrongAnswer : isMissing ? .missing : nil
  }
}
