internal import Dates
internal import Records

/// Attributes in the forms that FHIR allows. Any application may write the table, so each is nil if it is odd.
extension RecordItem {
  func words(_ name: String) -> String? { self[printed: name]?.asWords }
  func code(_ name: String) -> String? { self[printed: name]?.asCode }
  func uid(_ name: String) -> String? { self[name]?.asUID }

  /// The FHIR code for one of the table's words.
  func code(_ name: String, among codes: [String: String]) -> String? { code(name).flatMap { codes[$0.uppercased()] } }

  /// As it is written, in no time zone. It may lack the day or the month.
  func date(_ name: String) -> String? {
    guard let text = self[name], ["", "-01", "-01-01"].contains(where: { Timestamp(text + $0) != nil }) else {
      return nil
    }
    return String(text.prefix(10))
  }

  func instant(_ name: String) -> String? { self[name]?.asInstant }

  /// The first of these that is a time or a day.
  func time(_ names: String...) -> String? { names.compactMap { instant($0) ?? date($0) }.first }

  var isPrintedReport: Bool { self["documentKind"] == "REPORT" && self["sheetDigest"] != nil }
}

extension String {
  /// Control characters become spaces.
  var asWords: String? {
    let allowed = utf8.map { $0 < 0x20 && ![0x09, 0x0A, 0x0D].contains($0) ? 0x20 : $0 }
    let text = String(decoding: allowed, as: UTF8.self).drop(while: \.isWhitespace)
    return text.lastIndex { !$0.isWhitespace }.map { String(text[...$0]) }
  }

  var asCode: String? {
    utf8.count > ChartLimits.tokenBytesMax ? nil : asWords?.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  var asUID: String? {
    let parts = utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    let hasNumbers = parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { (0x30...0x39).contains($0) } }
    return hasNumbers && parts.count > 1 && utf8.count <= 64 ? self : nil
  }

  /// In UTC. A time without a zone is taken as UTC, as the mirror takes it.
  var asInstant: String? {
    guard utf8.count > 10, let time = Timestamp(self) else { return nil }
    let text = CalendarTime(ms: Int(time.microseconds / 1_000)).exactISO
    return Timestamp(text) == nil ? nil : text
  }
}
