internal import Encodings

/// A character set that the system's iconv reads.
public struct HL7CharacterSet: Sendable, Equatable {
  public static let utf8: HL7CharacterSet = HL7CharacterSet(known: "UTF-8")
  /// Latin-1 with the letters that Windows adds. Senders that declare Latin-1 use them too.
  package static let western: HL7CharacterSet = HL7CharacterSet(known: "WINDOWS-1252")

  /// As iconv names it.
  public let name: String

  /// The names of HL7 table 0211 that iconv spells differently. ``HL7Batch`` turns wide encodings into UTF-8.
  private static let aliases: [String: String] = [
    "UNICODE": "UTF-8", "UNICODE UTF-8": "UTF-8", "UNICODE UTF-16": "UTF-8", "UNICODE UTF-32": "UTF-8",
    "UTF8": "UTF-8", "8859/1": "WINDOWS-1252", "ISO-8859-1": "WINDOWS-1252", "ISO IR6": "ASCII",
    "ISO IR14": "CP932", "SHIFT_JIS": "CP932", "ISO IR87": "ISO-2022-JP", "ISO IR159": "ISO-2022-JP-2",
    "GB 18030-2000": "GB18030", "LATIN-1": "WINDOWS-1252", "LATIN-2": "ISO-8859-2",
    "KS X 1001": "EUC-KR", "CNS 11643-1992": "EUC-TW",
  ]

  init(known name: String) { self.name = name }

  /// Takes HL7's names and iconv's. Nil also for a set in which the delimiters are not those of ASCII.
  public init?(_ given: String) {
    let upper: String = given.uppercased()
    name = Self.aliases[upper] ?? (upper.hasPrefix("8859/") ? "ISO-8859-\(upper.dropFirst(5))" : upper)
    let probe: [UInt8] = Array("MSH|^~\\&".utf8)
    guard decode(probe).text == probe else { return nil }
  }

  /// The text as UTF-8, up to the first byte that is not of this set.
  package func decode(_ bytes: [UInt8]) -> (text: [UInt8], isWhole: Bool) {
    if self == .utf8, String(validating: bytes, as: UTF8.self) != nil { return (bytes, true) }
    guard let (text, isValid) = UTF8Converter(from: name)?.convert(bytes, isLast: true) else { return ([], false) }
    return (text, isValid)
  }

  /// The set of a message whose sender has none configured, with a warning if it is a guess.
  static func choose(
    for bytes: [UInt8], declared field: HL7Value
  ) throws(HL7Fault) -> (set: HL7CharacterSet, warning: String?) {
    let unicode: String? = String(validating: bytes, as: UTF8.self)
    let isASCII: Bool = unicode?.utf16.count == bytes.count
    guard let name: String = field.repetitions.last?.text, name.uppercased() != "ASCII" else {
      return unicode != nil ? (utf8, nil) : (western, "MSH-18: no fitting character set is named; read as Latin-1")
    }
    guard let declared: HL7CharacterSet = HL7CharacterSet(name) else {
      if isASCII { return (utf8, nil) }
      throw field.fault(.unknownValue, "the character set is unknown; set characterSet for this sender")
    }
    // Latin text is next to never valid UTF-8 by chance, but editors save it so.
    let isLatin: Bool = declared == western || declared.name.hasPrefix("ISO-8859-")
    if isLatin, unicode != nil, !isASCII { return (utf8, "MSH-18: the message is UTF-8 and was read as such") }
    return (declared, nil)
  }
}
