/// A field or a component, as settings name it: `OBR-25`, `ORC-7.6`.
public struct HL7FieldPath: Sendable, Hashable {
  public let segment: String
  public let field: Int
  public let component: Int?

  public init?(_ text: String) {
    let parts = text.dropFirst(4).split(separator: ".", omittingEmptySubsequences: false)
    let numbers = parts.compactMap { Int($0) }.filter { (1..<HL7Limits.fieldsMax).contains($0) }
    guard HL7Segment.isName(ArraySlice(text.prefix(3).utf8)), text.dropFirst(3).first == "-",
      numbers.count == parts.count, numbers.count <= 2
    else { return nil }
    (segment, field, component) = (String(text.prefix(3)), numbers[0], numbers.dropFirst().first)
  }

  /// In the first segment of its name.
  public func value(in message: HL7Message) -> HL7Value {
    let whole = message[segment][field]
    return component.map { whole[$0] } ?? whole
  }
}
