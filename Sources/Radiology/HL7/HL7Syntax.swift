internal import Bytes

/// The delimiters that a message declares in MSH-1 and MSH-2, and its escapes.
struct HL7Syntax: Sendable {
  /// For fields, components, repetitions, escapes and subcomponents.
  var delimiters: [UInt8] = Array("|^~\\&".utf8)
  /// Of the bytes in a hexadecimal escape.
  var characterSet: HL7CharacterSet = .utf8

  /// The escapes of the delimiters, in their order.
  private static let letters: [UInt8] = Array("FSRET".utf8)
  private static let layout: [String: String] = [
    "H": "", "N": "", "P": "#", ".br": "\n", ".sp": "\n", ".ce": "\n", ".sk": " ", ".fi": "", ".nf": "", ".in": "",
    ".ti": "",
  ]

  var field: UInt8 { delimiters[0] }
  var component: UInt8 { delimiters[1] }
  var repetition: UInt8 { delimiters[2] }
  var escape: UInt8 { delimiters[3] }
  var subcomponent: UInt8 { delimiters[4] }

  init() {}

  /// Nil unless the delimiters are distinct punctuation. The last two may be left out.
  init?(header: ArraySlice<UInt8>) {
    guard let separator: UInt8 = header.dropFirst(3).first else { return nil }
    let given: [UInt8] = [separator] + header.dropFirst(4).prefix { $0 != separator }
    let isPunctuation: Bool = given.allSatisfy { (byte: UInt8) in
      let character: Character = Character(Unicode.Scalar(byte))
      return character.isASCII && (character.isPunctuation || character.isSymbol)
    }
    guard isPunctuation, (3...6).contains(given.count) else { return nil }
    delimiters = Array(given.prefix(5)) + delimiters.dropFirst(given.count)
    guard Set(delimiters).count == delimiters.count else { return nil }
  }

  func escaped(_ text: String) -> [UInt8] {
    text.utf8.flatMap { (byte: UInt8) -> [UInt8] in
      delimiters.firstIndex(of: byte).map { [escape, Self.letters[$0], escape] } ?? [byte]
    }
  }

  /// An escape character that begins no known escape stands for itself.
  func unescaped(_ raw: ArraySlice<UInt8>) -> String {
    guard raw.contains(escape) else { return String(decoding: raw, as: UTF8.self) }
    var text: [UInt8] = []
    // One character may be spread over adjacent escapes.
    var coded: [[UInt8]] = []
    var rest: ArraySlice<UInt8> = raw
    while let open: Int = rest.firstIndex(of: escape), let close: Int = rest[(open + 1)...].firstIndex(of: escape) {
      let body: ArraySlice<UInt8> = rest[(open + 1)..<close]
      let bytes: [UInt8]? = Self.hexadecimal(body)
      if bytes == nil || open > rest.startIndex {
        text += decoded(coded) + rest[..<open]
        coded = []
      }
      if let bytes { coded.append(bytes) }
      let meaning: [UInt8]? = bytes == nil ? meaning(of: body) : []
      text += meaning ?? Array(rest[open..<close])
      rest = rest[(meaning == nil ? close : close + 1)...]
    }
    text += decoded(coded)
    return String(decoding: text + rest, as: UTF8.self)
  }

  private func meaning(of body: ArraySlice<UInt8>) -> [UInt8]? {
    if body.count == 1, let index: Int = Self.letters.firstIndex(of: body[body.startIndex]) {
      return [delimiters[index]]
    }
    guard body.dropFirst(3).allSatisfy({ " +-0123456789".utf8.contains($0) }) else { return nil }
    return Self.layout[String(decoding: body.prefix(3), as: UTF8.self)].map { Array($0.utf8) }
  }

  private static func hexadecimal(_ body: ArraySlice<UInt8>) -> [UInt8]? {
    guard body.first == UInt8(ascii: "X"), body.count > 1 else { return nil }
    return [UInt8](hexadecimal: body.dropFirst())
  }

  /// Senders also escape Latin-1 and UTF-16 in messages of other sets, and mix them. Any line end becomes a line feed.
  private func decoded(_ escapes: [[UInt8]]) -> [UInt8] {
    var runs: [[UInt8]] = []
    for bytes in escapes {
      if let last = runs.last, Self.continues(last, with: bytes) {
        runs[runs.count - 1] += bytes
      } else {
        runs.append(bytes)
      }
    }
    let text = String(decoding: runs.flatMap(decoded(run:)), as: UTF8.self)
    return text.flatMap { $0 == "\r\n" || $0 == "\r" ? [0x0A] : Array($0.utf8) }
  }

  /// A run that begins with a zero is UTF-16.
  private static func continues(_ run: [UInt8], with bytes: [UInt8]) -> Bool {
    run[0] == 0 ? run.count % 2 == 1 || bytes.count % 2 == 0 : bytes[0] != 0
  }

  /// Bytes that are no text stay an escape.
  private func decoded(run bytes: [UInt8]) -> [UInt8] {
    let sets: [HL7CharacterSet] = bytes[0] == 0 ? [HL7CharacterSet(known: "UTF-16BE")] : [characterSet, .western]
    if let whole = sets.lazy.map({ $0.decode(bytes) }).first(where: { $0.isWhole }) { return whole.text }
    return [escape] + Array("X\(bytes.hexadecimal.uppercased())".utf8) + [escape]
  }
}
