internal import Encodings

/// The messages in a frame or a file, with or without the batch segments FHS, BHS, BTS and FTS.
public struct HL7Batch: Sendable {
  /// Each segment ends with a carriage return. Text that precedes every MSH counts as a message, to be refused later.
  public private(set) var messages: [[UInt8]] = []
  /// The first FHS and the first BHS.
  public private(set) var headers: [HL7Segment] = []
  /// Set if a BTS counts other messages than there are, or if a file ends within a line of a batch or a text.
  public private(set) var fault: HL7Fault?
  /// The messages, by index, that end in lines without a carriage return. These may be text, or remarks in a file.
  public private(set) var looseEnds: Set<Int> = []
  /// Whether the last message has no line end. Editors write such files, and so does a copy that was broken off.
  public private(set) var endsWithinLine: Bool = false

  private var batchStart: Int = 0
  private var isInMessage: Bool = false
  /// Whether the segments of the present message end with carriage returns.
  private var endsWithReturns: Bool = false

  private static let byteOrderMark: [UInt8] = ByteOrderMark.utf8.bytes

  /// - Parameter isFile: skips lines that begin with `#`.
  public init(_ bytes: [UInt8], isFile: Bool = false) {
    var text: [UInt8] = bytes
    if let mark = ByteOrderMark.at(startOf: bytes) {
      let decoded = HL7CharacterSet(known: mark.encoding).decode(bytes)
      if decoded.isWhole { text = decoded.text }
    }
    let endsWithText: Bool = (text.last ?? 0) >= 0x20
    var previousEnd: Int = 0
    for line: ArraySlice<UInt8> in text.split(whereSeparator: { $0 == 0x0D || $0 == 0x0A }) {
      let segment: ArraySlice<UInt8> = Self.trimmed(line)
      let gap: ArraySlice<UInt8> = text[previousEnd..<line.startIndex]
      previousEnd = line.endIndex
      if segment.isEmpty { continue }
      defer {
        if text.dropFirst(line.endIndex).first(where: { $0 != 0x0A }) == 0x0D { looseEnds.remove(messages.count - 1) }
      }
      if continuesText(segment, after: gap) {
        messages[messages.count - 1].removeLast()
        messages[messages.count - 1] += text[gap.startIndex..<line.endIndex]
        messages[messages.count - 1].append(0x0D)
        looseEnds.insert(messages.count - 1)
      } else if !isFile || segment.first != UInt8(ascii: "#") {
        if isInMessage, gap.contains(0x0D) { endsWithReturns = true }
        add(segment)
        endsWithinLine = isInMessage && line.endIndex == text.count && endsWithText
      }
    }
    if isFile, isInMessage, !headers.isEmpty, endsWithText {
      fault = HL7Fault(.segmentSequence, at: HL7Place("BTS"), "the batch ends within a line, before this segment")
    } else if isFile, endsWithinLine, let last: [UInt8] = messages.last, Self.endsWithinText(last) {
      fault = HL7Fault(
        .dataType, at: HL7Place("OBX", field: 5), "the last line ends within this text, without a line end")
    }
  }

  private static func endsWithinText(_ message: [UInt8]) -> Bool {
    guard let last: ArraySlice<UInt8> = message.split(separator: 0x0D).last, last.starts(with: "OBX".utf8) else {
      return false
    }
    let separator: UInt8? = last.dropFirst(3).first
    return last.count(where: { $0 == separator }) <= 5
  }

  /// Where segments end with carriage returns, a line feed before something that is no segment is part of a text.
  private func continuesText(_ line: ArraySlice<UInt8>, after gap: ArraySlice<UInt8>) -> Bool {
    guard isInMessage, endsWithReturns, !gap.contains(0x0D) else { return false }
    return !HL7Segment.isName(line.prefix(3)) || line.dropFirst(3).first != messages.last?.dropFirst(3).first
  }

  private mutating func add(_ segment: ArraySlice<UInt8>) {
    let name: String = HL7Segment.name(of: segment)
    guard ["FHS", "BHS", "BTS", "FTS"].contains(name) else {
      if name == "MSH" || !isInMessage {
        messages.append([])
        (isInMessage, endsWithReturns) = (true, false)
      }
      messages[messages.count - 1] += Array(segment) + [0x0D]
      looseEnds.remove(messages.count - 1)
      return
    }
    if name == "BTS" { checkCount(segment) }
    if name.hasSuffix("HS"), !headers.contains(where: { $0.name == name }) {
      if let header: HL7Segment = try? HL7Segment(header: Array(segment), named: name) { headers.append(header) }
    }
    (isInMessage, batchStart) = (false, messages.count)
  }

  private mutating func checkCount(_ trailer: ArraySlice<UInt8>) {
    let digits: ArraySlice<UInt8> = trailer.dropFirst(4).prefix { (0x30...0x39).contains($0) }
    let found: Int = messages.count - batchStart
    guard !headers.isEmpty, let stated: Int = Int(String(decoding: digits, as: UTF8.self)), stated != found else {
      return
    }
    fault = HL7Fault(.segmentSequence, at: HL7Place("BTS", field: 1), "the batch has \(found) messages, not \(stated)")
  }

  /// Without blanks, frame bytes, DOS's end of file, and the byte-order marks of files that were joined.
  private static func trimmed(_ line: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest: ArraySlice<UInt8> = line.drop { $0 <= 0x20 }
    while rest.starts(with: byteOrderMark) { rest = rest.dropFirst(3).drop { $0 <= 0x20 } }
    while let last: UInt8 = rest.last, last <= 0x20 { rest = rest.dropLast() }
    return rest
  }
}
