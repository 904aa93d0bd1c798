internal import HL7

/// What one OBX says.
struct ObservationSegment {
  private static let roles: [String: Observation.Role] = [
    "IMP": .impression, "IMPRESSION": .impression, "19005-8": .impression,
    "ADT": .addendum, "ADDENDUM": .addendum, "55107-7": .addendum,
    "GDT": .findings, "FINDINGS": .findings, "59776-5": .findings, "18782-3": .findings,
    "REPORT": .report, "REPORT TEXT": .report, "RADIOLOGY REPORT": .report, "18748-4": .report,
  ]

  let segment: HL7Segment
  /// Stands for its document, if that is filed.
  var mark: String?

  private var type: String { segment[2].text ?? "TX" }
  var isText: Bool { ["TX", "FT", "ST"].contains(type) }
  private var names: [String] {
    [segment[3][1, 2], segment[3][1, 1], segment[3][2]].compactMap { $0.text?.uppercased() }
  }

  var status: String { segment[11].text ?? "" }
  var isWithdrawn: Bool { status == "D" || status == "W" }
  var isDocument: Bool { type == "ED" || type == "RP" }
  var isNumber: Bool { type == "NM" || type == "SN" }

  /// The value, if it identifies a DICOM object.
  var uid: String? {
    guard type != "ED", let text = segment[5][1].or(segment[5][2]).text,
      text.allSatisfy({ $0.isNumber || $0 == "." }), text.count(where: { $0 == "." }) >= 2
    else { return nil }
    return namesStudy || names.contains { $0.contains("UID") && !$0.contains("FLUID") } || text.count > 20 ? text : nil
  }

  var namesStudy: Bool {
    names.contains { ["113014", "110180", "DICOM STUDY"].contains($0) || ($0.contains("STUDY") && $0.contains("UID")) }
  }

  /// The observation without its text. Many senders put the procedure's code into OBX-3.
  func identity(procedure: String?) -> Observation {
    let (code, part) = (segment[3][1, 1].text ?? "", segment[4].text ?? "")
    let role = names.lazy.compactMap { Self.roles[$0] }.first
    if isDocument, role != .addendum { return Observation(role: .document, code: code, part: part) }
    if let role {
      let isGeneral = code == procedure || Self.roles[code.uppercased()] != nil
      return Observation(role: role, code: isGeneral ? "" : code, part: part)
    }
    if isText, names.isEmpty || segment[3][1].text == procedure ?? "" { return Observation(role: .report, part: part) }
    let isBackground = BackgroundHeading.matches(heading ?? "") || BackgroundHeading.loincNames[code] != nil
    return Observation(
      role: isBackground ? .background : .named, code: segment[3][1].or(segment[3][2]).text ?? "", part: part)
  }

  /// The name in OBX-3, or else its code. Many senders have only a word such as `INDICATION` there.
  var heading: String? {
    let suffix = segment[3][1, 2].text ?? ""
    let code = BackgroundHeading.matches(suffix) ? suffix : segment[3][1].text
    return segment[3][2].or(segment[3][5]).text ?? BackgroundHeading.loincNames[code ?? ""] ?? code
  }

  /// With its unit. Each repetition is a line.
  func value() throws -> String {
    if let mark { return mark }
    if isDocument {
      guard !segment[5].isEmpty, !segment[5].isNull else { return "" }
      let pointer = type == "RP" ? segment[5][1].text : nil
      return Observation.absentDocument.text + (pointer.map { " \($0)" } ?? "")
    }
    let hasStatus = status.count == 1
    // A field separator within a text puts its rest where unit and range belong, and moves the status.
    if isText, !hasStatus, [6, 7].contains(where: { ReportStatus(result: segment[$0].text ?? "F") == nil }) {
      throw segment[5].fault(.dataType, "the text runs into the next field; escape its field separators")
    }
    let text = segment[5].repetitions.map(line).joined(separator: "\n")
    // Some units have a number as their code, which would read as part of the value.
    let unit = Int(segment[6][1].text ?? "0") == nil ? segment[6][1] : segment[6][2].or(segment[6][1])
    guard !text.isEmpty, hasStatus || !isText, let unit = unit.text else { return text }
    return "\(text) \(unit)"
  }

  private func line(_ value: HL7Value) -> String {
    switch type {
    case "CE", "CWE", "CNE", "CF": value[2].or(value[9]).or(value[5]).or(value[1]).or(value[4]).text ?? ""
    case "SN": (1...4).compactMap { value[$0].text }.joined()
    case "NR": (1...2).map { value[$0].text ?? "" }.joined(separator: " to ")
    default: value.text ?? ""
    }
  }

  /// What a reader must know beside the value.
  func remarks(isSigned: Bool) -> [String] {
    guard status.count == 1 || !isText else { return [] }
    let flags = segment[8].repetitions.filter { $0[1].text != "N" }.compactMap { $0[2].or($0[1]).text }
    let range = segment[7].text.map { ["range \($0)"] } ?? []
    return range + flags.map { "flag \($0)" }
      + (isSigned && ["I", "P", "R", "S"].contains(status) ? ["preliminary"] : [])
  }
}
