internal import Items

/// Codes, and the tree of a structured report (PS3.3, C.17.3). Many devices break the templates, so none is enforced.
extension DICOMSet {
  private static let labelScalarsMax = 200

  var codeValue: String? { label(0x0008_0100) ?? label(0x0008_0119) }
  var codingScheme: String? { label(0x0008_0102) }
  var codeMeaning: String? { label(0x0008_0104) ?? codeValue }

  var conceptName: DICOMSet? { items(0x0040_A043).first }
  var codedValue: DICOMSet? { items(0x0040_A168).first }
  var measuredValue: DICOMSet? { items(0x0040_A300).first }
  var textValue: String? { label(0x0040_A160) }
  var uidValue: String? { label(0x0040_A124) }
  var dateTimeValue: String? { label(0x0040_A120) }

  /// The content items below this one, by the code of their name. The search does not enter those in `closed`.
  func contents(closed: [String] = []) -> [String: [DICOMSet]] {
    items(0x0040_A730).reduce(into: [:]) { found, item in
      let code = item.conceptName?.codeValue ?? ""
      found[code, default: []].append(item)
      if !closed.contains(code) { found.merge(item.contents(closed: closed), uniquingKeysWith: +) }
    }
  }

  /// All values as one short line. Nil if it is blank.
  func label(_ tag: DICOMTag) -> String? {
    let words = texts(tag).joined(separator: "\\").unicodeScalars.split { $0.value <= 0x20 }
    let line = words.joined(separator: " ".unicodeScalars).prefix(Self.labelScalarsMax)
    return words.isEmpty ? nil : String(String.UnicodeScalarView(line))
  }

  /// Nil unless the attribute is exactly one number.
  func number(_ tag: DICOMTag) -> Number? { label(tag).flatMap { try? Number(parsing: Array($0.utf8)) } }
}
