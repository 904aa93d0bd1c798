package import Items

/// The rules for values that a user writes (PS3.5, 6.2).
package enum DICOMValue {
  private static let lengthsMax = [
    "AE": 16, "AS": 4, "CS": 16, "DA": 8, "DS": 16, "DT": 26, "IS": 12, "LO": 64, "LT": 10_240, "PN": 194, "SH": 16,
    "ST": 1_024, "TM": 14, "UC": Int.max, "UI": 64, "UR": Int.max, "UT": Int.max, "US": 5, "SS": 6, "UL": 10, "SL": 11,
    "FL": 32, "FD": 32,
  ]
  private static let numbers: Set = ["DS", "IS", "US", "SS", "UL", "SL", "FL", "FD"]
  /// These have one value, which may have lines.
  private static let paragraphs: Set = ["LT", "ST", "UT"]

  /// Sequences and binary values are not.
  package static func isWritable(_ vr: String) -> Bool { lengthsMax[vr] != nil }

  /// In DICOM's JSON model. Nil if a value does not suit the VR.
  package static func values(_ texts: [String], vr: String) -> [JSONValue]? {
    if texts == [""] { return [] }
    guard texts.count < 2 || !paragraphs.contains(vr), texts.allSatisfy({ isValid($0, vr: vr) }) else { return nil }
    return texts.map { text in
      if numbers.contains(vr) { return .number(Array(text.utf8)) }
      guard vr == "PN" else { return text.isEmpty ? .null : .text(text) }
      let groups = zip(
        ["Alphabetic", "Ideographic", "Phonetic"], text.split(separator: "=", omittingEmptySubsequences: false))
      return .object(groups.filter { !$1.isEmpty }.map { .init(name: Array($0.utf8), value: .string(Array($1.utf8))) })
    }
  }

  private static func isValid(_ text: String, vr: String) -> Bool {
    let scalars = text.unicodeScalars
    guard scalars.count <= lengthsMax[vr] ?? -1 else { return false }
    if paragraphs.contains(vr) {
      return scalars.allSatisfy { $0.value >= 0x20 || "\t\n\r".unicodeScalars.contains($0) }
    }
    guard scalars.allSatisfy({ $0.value >= 0x20 && $0 != "\\" }) else { return false }
    let isInteger = text.wholeMatch(of: /0|-?[1-9][0-9]*/) != nil
    let isDecimal = text.wholeMatch(of: /-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?/) != nil
    switch vr {
    case "AE", "UR": return scalars.allSatisfy(\.isASCII)
    case "AS": return text.wholeMatch(of: /[0-9]{3}[DWMY]/) != nil
    case "CS": return text.wholeMatch(of: /[A-Z0-9_ ]*/) != nil
    case "DA": return text.wholeMatch(of: /[0-9]{4}(0[1-9]|1[0-2])(0[1-9]|[12][0-9]|3[01])/) != nil
    case "DT": return text.wholeMatch(of: /([0-9]{2}){2,7}(\.[0-9]{1,6})?([-+][0-9]{4})?/) != nil
    case "TM": return text.wholeMatch(of: /([0-9]{2}){1,3}|[0-9]{6}\.[0-9]{1,6}/) != nil
    case "UI": return text.wholeMatch(of: /[0-9]+(\.[0-9]+)*/) != nil
    case "PN": return scalars.count { $0 == "=" } < 3
    case "DS", "FD": return isDecimal && Double(text)?.isFinite == true
    case "FL": return isDecimal && Float(text)?.isFinite == true
    case "IS", "SL": return isInteger && Int32(text) != nil
    case "US": return isInteger && UInt16(text) != nil
    case "SS": return isInteger && Int16(text) != nil
    case "UL": return isInteger && UInt32(text) != nil
    default: return true
    }
  }
}
