internal import HL7
internal import OS

/// Files of messages. Their bytes stay as they are, except that UTF-16 and UTF-32 with a byte-order mark become UTF-8.
package enum MessageFile {
  private static let otherFormats: [(start: [UInt8], advice: String)] = [
    (Array("PK".utf8), "is an archive or an office document; save the messages as plain text"),
    ([0x1F, 0x8B], "is compressed; unpack it with gunzip"),
    (Array("{\\rtf".utf8), "is rich text; save it as plain text"),
    (Array("<".utf8), "is XML or HTML; export the messages with | between their fields"),
    ([0xFF, 0xFE], "is damaged UTF-16 or UTF-32; save it as UTF-8"),
    ([0xFE, 0xFF], "is damaged UTF-16; save it as UTF-8"),
  ]

  /// - Parameter path: `-` for standard input.
  package static func read(_ path: String, warn: (String) -> Void) throws -> [[UInt8]] {
    let bytes: [UInt8] = try bytes(of: path)
    let batch: HL7Batch = HL7Batch(bytes, isFile: true)
    guard let first: [UInt8] = batch.messages.first else { throw GatewayFailure("\(path) holds no message") }
    if let other = otherFormats.first(where: { bytes.starts(with: $0.start) }), !first.starts(with: "MSH".utf8) {
      throw GatewayFailure("\(path) \(other.advice)")
    }
    if first.prefix(4).contains(0) {
      throw GatewayFailure("\(path) begins with zero bytes, as UTF-16 without a byte-order mark does; save it as UTF-8")
    }
    for (index, message): (Int, [UInt8]) in batch.messages.enumerated() {
      guard message.starts(with: "MSH".utf8) else {
        throw GatewayFailure("\(path) has other text before message \(index + 1); remove it, or begin its lines with #")
      }
      if let flaw: String = flaw(of: message, hasLooseEnd: batch.looseEnds.contains(index)) {
        throw GatewayFailure("\(path): message \(index + 1) \(flaw)")
      }
    }
    if let fault: HL7Fault = batch.fault { throw GatewayFailure("\(path): \(fault); is the file complete?") }
    if batch.endsWithinLine { warn("\(path) has no line end after its last message, which may be cut short") }
    return batch.messages
  }

  private static func flaw(of message: [UInt8], hasLooseEnd: Bool) -> String? {
    if message.contains(where: MLLPFramer.isMark) { return "has the byte 0x0B or 0x1C within a line; remove it" }
    let header: ArraySlice<UInt8> = message.prefix { $0 != 0x0D }
    if header.count + 1 == message.count { return "has only one line; put each segment on a line of its own" }
    if header.suffix(4).elementsEqual("<CR>".utf8) { return "has the text <CR> at its line ends; remove it" }
    guard hasLooseEnd else { return nil }
    return "ends with a line that is no segment; remove it, or end it with a carriage return if it belongs to the text"
  }

  private static func bytes(of path: String) throws -> [UInt8] {
    let bytes: [UInt8]
    do { bytes = try InputFile(argument: path).read(bytesMax: HL7Limits.fileBytesMax + 1) } catch {
      throw GatewayFailure("\(path) cannot be read: \(error.reason)")
    }
    guard bytes.count <= HL7Limits.fileBytesMax else {
      throw GatewayFailure("\(path) has more than \(HL7Limits.fileBytesMax) bytes; split it between two messages")
    }
    return bytes
  }
}
