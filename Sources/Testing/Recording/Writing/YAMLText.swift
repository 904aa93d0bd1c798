internal import Items

/// Writes YAML for people: what fits on a line stays on one.
enum YAMLText {
  /// The member that becomes a comment above an element of a list. No attribute has this name.
  static let comment = ""
  private static let width = 120
  private static let reserved: Set = ["true", "false", "null", "yes", "no", "on", "off"]

  static func of(_ document: JSONValue) -> String { lines(document, room: width).map { $0 + "\n" }.joined() }

  private static func lines(_ value: JSONValue, room: Int) -> [String] {
    func line(_ head: String, _ inner: JSONValue) -> [String]? {
      let text = "\(head) \(flow(inner))"
      let fits = text.utf8.count <= room && inner[0]?.member(comment) == nil
      return fits || inner.fields.isEmpty && inner[0] == nil ? [text] : nil
    }
    if let elements = value.elements {
      return elements.flatMap { element -> [String] in
        if let text = element.member(comment)?.text {
          return ["# \(text)"] + lines(.array([.object(element.fields.filter { !$0.name.isEmpty })]), room: room)
        }
        return line("-", element) ?? lines(element, room: room - 2).enumerated().map { ($0 == 0 ? "- " : "  ") + $1 }
      }
    }
    return value.fields.flatMap { field in
      let head = flow(.string(field.name)) + ":"
      return line(head, field.value) ?? [head] + lines(field.value, room: room - 2).map { "  " + $0 }
    }
  }

  private static func flow(_ value: JSONValue) -> String {
    switch value {
    case .object(let fields):
      return "{" + fields.map { "\(flow(.string($0.name))): \(flow($0.value))" }.joined(separator: ", ") + "}"
    case .array(let elements): return "[" + elements.map(flow).joined(separator: ", ") + "]"
    case .string(let bytes):
      let text = bytes.decoded
      let isWord = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_-.".contains($0)) }
      let isPlain = isWord && (text.first?.isLetter == true || text.first?.isNumber == true && text.contains(".."))
      return isPlain && !reserved.contains(text.lowercased()) ? text : value.compact
    default: return value.compact
    }
  }
}
