/// One line of a message.
public struct HL7Segment: Sendable {
  public let name: String
  let syntax: HL7Syntax
  /// Indexed by the fields' numbers.
  private(set) var fields: [ArraySlice<UInt8>]
  package internal(set) var occurrence: Int = 1

  init(_ line: ArraySlice<UInt8>, _ syntax: HL7Syntax) {
    var parts: [ArraySlice<UInt8>] = line.split(
      separator: syntax.field, maxSplits: HL7Limits.fieldsMax, omittingEmptySubsequences: false)
    name = String(decoding: parts[0], as: UTF8.self)
    if ["MSH", "FHS", "BHS"].contains(name) { parts.insert([syntax.field], at: 1) }
    fields = parts
    self.syntax = syntax
  }

  /// The first segment, before the character set is known. Only its ASCII and UTF-8 are legible.
  public init(header bytes: [UInt8], named name: String = "MSH") throws(HL7Fault) {
    let line: ArraySlice<UInt8> = bytes.prefix(HL7Limits.headerBytesMax + 1).prefix { $0 != 0x0D && $0 != 0x0A }
    guard line.starts(with: name.utf8) else {
      throw HL7Fault(.segmentSequence, at: HL7Place(name), "the message does not begin with this segment")
    }
    guard line.count <= HL7Limits.headerBytesMax else {
      throw HL7Fault(.dataType, at: HL7Place(name), "the segment has more than \(HL7Limits.headerBytesMax) bytes")
    }
    guard let syntax: HL7Syntax = HL7Syntax(header: line) else {
      throw HL7Fault(.dataType, at: HL7Place(name, field: 2), "the delimiters are not distinct punctuation marks")
    }
    self.init(line, syntax)
  }

  /// The number of the last field that was sent.
  package var lastField: Int { fields.count - 1 }

  /// A field by its number in the standard.
  public subscript(field: Int) -> HL7Value {
    HL7Value(
      raw: field < fields.count ? fields[field] : [], syntax: syntax,
      place: HL7Place(name, occurrence: occurrence, field: field))
  }

  /// Replaces a component in each repetition, if its text in capitals is among the words.
  mutating func translate(_ path: HL7FieldPath, by words: [String: String]) {
    guard name == path.segment, path.field < fields.count else { return }
    let component = path.component ?? 1
    let repetitions = self[path.field].repetitions.map { value -> [UInt8] in
      guard let word = value[component].text, let code = words[word.uppercased()] else { return Array(value.raw) }
      var parts = value.raw.split(separator: syntax.component, omittingEmptySubsequences: false)
      parts[component - 1] = syntax.escaped(code)[...]
      return Array(parts.joined(separator: [syntax.component]))
    }
    fields[path.field] = ArraySlice(repetitions.joined(separator: [syntax.repetition]))
  }

  /// Empty if the line goes on as prose does: "MSH2" and "BTS guidelines" occur in reports.
  static func name(of line: ArraySlice<UInt8>) -> String {
    let next: Character = line.dropFirst(3).first.map { Character(Unicode.Scalar($0)) } ?? "|"
    let isProse: Bool = next.isLetter || next.isNumber || next == " " || next == "-"
    return isProse ? "" : String(decoding: line.prefix(3), as: UTF8.self)
  }

  static func isName(_ bytes: ArraySlice<UInt8>) -> Bool {
    bytes.count == 3 && bytes.allSatisfy { (0x41...0x5A).contains($0) || (0x30...0x39).contains($0) }
  }
}
