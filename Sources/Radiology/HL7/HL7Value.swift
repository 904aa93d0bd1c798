/// A field, or a part of one. A part that the message lacks is empty.
public struct HL7Value: Sendable {
  let raw: ArraySlice<UInt8>
  let syntax: HL7Syntax
  public let place: HL7Place

  /// `""`, which asks to delete the stored value. Every part of such a field is null too.
  public var isNull: Bool { raw.count == 2 && raw.allSatisfy { $0 == UInt8(ascii: "\"") } }

  /// Unescaped, without blanks around it. Nil if it is empty or null.
  public var text: String? {
    var content: ArraySlice<UInt8> = raw.drop { $0 == 0x20 }
    while content.last == 0x20 { content = content.dropLast() }
    if content.isEmpty || isNull { return nil }
    let text: String = syntax.unescaped(content)
    return text.isEmpty ? nil : text
  }

  /// Unescaped, with the blanks around it.
  package var untrimmedText: String { isNull ? "" : syntax.unescaped(raw) }

  /// What becomes of a stored value: nil leaves it alone, an empty text deletes it.
  public var change: String? { isNull ? "" : text }

  public var repetitions: [HL7Value] {
    raw.split(separator: syntax.repetition, maxSplits: HL7Limits.repetitionsMax, omittingEmptySubsequences: false)
      .map { HL7Value(raw: $0, syntax: syntax, place: place) }
  }

  /// A component of the first repetition, counted from 1.
  public subscript(component: Int) -> HL7Value { part(1, syntax.repetition).part(component, syntax.component) }

  public subscript(component: Int, subcomponent: Int) -> HL7Value {
    self[component].part(subcomponent, syntax.subcomponent)
  }

  /// This value, or the other one if this one is empty.
  public func or(_ other: HL7Value) -> HL7Value { isEmpty && !other.isEmpty ? other : self }

  /// Many senders write an empty field as `^^^`.
  public var isEmpty: Bool { raw.allSatisfy { $0 == 0x20 || syntax.delimiters.contains($0) } }

  /// A text as one component, for the usual delimiters. Control characters become blanks.
  package static func escaping(_ text: String) -> String {
    String(decoding: HL7Syntax().escaped(text).map { max($0, 0x20) }, as: UTF8.self)
  }

  public func fault(_ code: HL7Fault.Code, _ reason: String) -> HL7Fault { HL7Fault(code, at: place, reason) }

  private func part(_ number: Int, _ separator: UInt8) -> HL7Value {
    if raw.isEmpty || isNull { return self }
    var rest = raw
    for _ in 1..<number { rest = rest.firstIndex(of: separator).map { rest[($0 + 1)...] } ?? [] }
    return HL7Value(raw: rest.prefix { $0 != separator }, syntax: syntax, place: place)
  }
}
