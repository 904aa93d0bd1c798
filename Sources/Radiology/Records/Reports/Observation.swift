/// A piece of a report that a correction can replace by itself.
package struct Observation: Equatable, Sendable {
  /// The raw values are stored.
  package enum Role: String, Sendable {
    /// The whole report as one text.
    case report
    case findings
    /// A finding or measurement with a name of its own.
    case named
    /// A named text that is no finding, such as the indication.
    case background
    case impression
    case addendum
    case comment
    /// Stands for content that is not stored, such as a PDF.
    case document
    /// Findings that another writer or an earlier release stored. Their observations are unknown.
    case inherited
  }

  var role: Role
  /// OBX-3. Empty if it says no more than the role.
  var code = ""
  /// OBX-4.
  var part = ""
  /// As readers see it. An empty text withdraws the observation.
  var text = ""

  static let absentDocument = Observation(
    role: .document, text: "[A document is not stored here. Read it in the sending system.]")

  var isFinding: Bool { [.report, .findings, .named, .inherited].contains(role) }
  var isNamed: Bool { role == .named || role == .background }
  /// Whether it tells what the radiologist saw or concluded.
  var isReading: Bool { isFinding || role == .impression }
  var isBody: Bool { isReading || role == .background }
  var isReportText: Bool { role != .background && role != .comment }

  /// Whether its first word, after a line with its name, is "Addendum".
  var opensAddendum: Bool {
    let firstLine = text.prefix { !$0.isNewline }
    let rest = role == .named && firstLine.last == ":" ? text[firstLine.endIndex...] : ""
    return [text[...], rest].contains { $0.drop { !$0.isLetter }.prefix(while: \.isLetter).uppercased() == "ADDENDUM" }
  }

  /// The stored text of a named observation may lack its heading.
  func repeats(_ old: Observation) -> Bool {
    self == old || (isNamed && replaces(old) && [": ", ":\n"].contains { text.hasSuffix($0 + old.text) })
  }

  /// Where findings go on with an impression of their own.
  var impressionStart: String.Index? {
    isFinding ? ReportHeading.all(in: text).first(where: \.isImpression)?.word.startIndex : nil
  }

  func hasCode(of other: Observation) -> Bool {
    if isNamed { return other.isNamed && code == other.code }
    return role == other.role && (code == other.code || code.isEmpty || other.code.isEmpty)
  }

  func replaces(_ old: Observation) -> Bool {
    if role == .inherited { return old.isFinding || old.role == .background }
    if old.role == .inherited {
      return [.report, .findings].contains(role) && (part.isEmpty || (part == "1" && !old.text.contains("\n")))
    }
    let isSamePart = part == old.part || Set([part, old.part]) == ["", "1"]
    return hasCode(of: old) && (isSamePart || (part.isEmpty && !isNamed))
  }
}

extension [Observation] {
  /// Nil if there is none.
  var text: String? {
    let texts = map(\.text).filter { !$0.isEmpty }
    return texts.isEmpty ? nil : texts.joined(separator: "\n")
  }

  subscript(role: Observation.Role) -> [Observation] { filter { $0.role == role } }
}
