/// Writes the one answer to a message, with the delimiters, version and character set of the sender.
public struct HL7Acknowledgement: Sendable {
  /// The length of MSA-3 in the standard.
  private static let textLengthMax: Int = 80

  private let header: HL7Segment
  private let number: String
  private let time: HL7Time

  /// - Parameters:
  ///   - header: an MSH, BHS or FHS; nil if none could be read.
  ///   - number: the answer's own control id.
  public init(to header: HL7Segment?, number: String, at time: HL7Time) {
    self.header = header ?? HL7Segment(ArraySlice("MSH".utf8), HL7Syntax())
    self.number = number
    self.time = time
  }

  public func accepting(warnings: [String]) -> [UInt8] { messageHeader + status("AA", warnings.first ?? "") }

  /// ERR has the place in field 1 for versions before 2.5, and in field 2 for the others.
  public func refusing(_ fault: HL7Fault) -> [UInt8] {
    let syntax: HL7Syntax = header.syntax
    let place: [[UInt8]] = [fault.place.segment, "\(fault.place.occurrence)", fault.place.field.map { "\($0)" } ?? ""]
      .map(text)
    let code: [[UInt8]] = ["\(fault.code.rawValue)", fault.reason, "HL70357"].map(text)
    let isOld: Bool = ["2.1", "2.2", "2.3", "2.3.1", "2.4"].contains(header[12][1].text ?? "")
    let fields: [[UInt8]] =
      isOld
      ? [joined(place + [joined(code, syntax.subcomponent)], syntax.component)]
      : [[], joined(place, syntax.component), joined(code, syntax.component), text("E")]
    return messageHeader + status(fault.answer, fault.description) + segment("ERR", fields)
  }

  /// Puts answers between a header and a trailer of the batch's kind.
  public func enclosing(_ answers: [UInt8], count: Int, fault: HL7Fault?) -> [UInt8] {
    let opening: [UInt8] = segment(header.name, addresses + [[], [], [], text(number), echo(11)])
    let closing: [UInt8] =
      header.name == "FHS"
      ? segment("FTS", [text("1")]) : segment("BTS", [text("\(count)"), text(fault?.reason ?? "")])
    return opening + answers + closing
  }

  /// Fields 2 to 7.
  private var addresses: [[UInt8]] {
    [Array(header.syntax.delimiters.dropFirst()), echo(5), echo(6), echo(3), echo(4), text(time.stamp)]
  }

  private var messageHeader: [UInt8] {
    let hasStructure: Bool = !["2.1", "2.2", "2.3"].contains(header[12][1].text ?? "")
    let type: [[UInt8]] = hasStructure ? [text("ACK"), Array(header[9][2].raw), text("ACK")] : [text("ACK")]
    let rest: [[UInt8]] = [
      [], joined(type, header.syntax.component), text(number), echo(11, or: "P"), echo(12, or: "2.5.1"), [], [], [], [],
      [], echo(18),
    ]
    return segment("MSH", addresses + rest)
  }

  /// In enhanced mode, MSH-15 says when the sender waits for an accept acknowledgement: `CA`, `CE` or `CR`.
  private func status(_ original: String, _ note: String) -> [UInt8] {
    let conditions: [String] = ["AL", original == "AA" ? "SU" : "ER"]
    let isEnhanced: Bool = conditions.contains(header[15].text?.uppercased() ?? "")
    let code: String = isEnhanced ? "C\(original.dropFirst())" : original
    return segment("MSA", [text(code), echo(10, or: "\"\""), text(String(note.prefix(Self.textLengthMax)))])
  }

  private func text(_ text: String) -> [UInt8] { header.syntax.escaped(text) }

  private func echo(_ field: Int, or fallback: String = "") -> [UInt8] {
    header[field].raw.isEmpty ? text(fallback) : Array(header[field].raw)
  }

  private func joined(_ parts: [[UInt8]], _ separator: UInt8) -> [UInt8] {
    Array(parts[...(parts.lastIndex { !$0.isEmpty } ?? 0)].joined(separator: [separator]))
  }

  private func segment(_ name: String, _ fields: [[UInt8]]) -> [UInt8] {
    joined([text(name)] + fields, header.syntax.field).filter { !MLLPFramer.isMark($0) } + [0x0D]
  }
}
