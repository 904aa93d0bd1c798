internal import Dates
internal import Records

/// Attributes in the forms that FHIR allows. Any application may write the table, so each is nil if it is odd.
extension Entity {
  func words(_ field: TextField) -> String? { printed(field)?.asWords }
  func code(_ field: TextField) -> String? { printed(field)?.asCode }
  func uid(_ field: TextField) -> String? { self[field]?.asUID }

  /// The FHIR code for one of the table's words.
  func code<Value>(_ field: Field<Value>, among codes: [String: String]) -> String? {
    word(field).flatMap { codes[$0] }
  }

  func code<Word: SingleContent & RawRepresentable<String>>(_ field: Field<Word?>, among codes: [Word: String])
    -> String?
  {
    word(field).flatMap(Word.init(rawValue:)).flatMap { codes[$0] }
  }

  func date(_ field: TextField) -> String? { self[field]?.asDate }

  func instant(_ field: TextField) -> String? { self[field]?.asInstant }

  /// The first of these that is a time or a day.
  func time(_ fields: TextField...) -> String? { fields.compactMap { self[$0]?.asTime }.first }

  /// Other applications may write a word in small letters, or with spaces around it.
  private func word<Value>(_ field: Field<Value>) -> String? { printed(field)?.asCode?.uppercased() }
}

extension ChartDocument {
  var isPrintedReport: Bool { self.documentKind == .report && self.sheetDigest != nil }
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

  /// As it is written, in no time zone. It may lack the day or the month.
  var asDate: String? { ["", "-01", "-01-01"].contains { Timestamp(self + $0) != nil } ? String(prefix(10)) : nil }

  var asTime: String? { asInstant ?? asDate }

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
