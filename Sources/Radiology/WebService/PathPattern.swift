/// A path in which `{name}` takes one segment, and `{name*}` all the rest.
package struct PathPattern: Sendable {
  package let text: String
  private let parts: [Substring]

  package init(_ text: String) { (self.text, parts) = (text, text.split(separator: "/")) }

  /// Nil if the path is another.
  package func parameters(in segments: [String]) -> [String: String]? {
    var (rest, found) = (segments[...], [String: String]())
    for part in parts {
      guard let segment = rest.first else { return nil }
      if part.hasSuffix("*}") {
        found[String(part.dropFirst().dropLast(2))] = rest.joined(separator: "/")
        return found
      }
      guard part.hasPrefix("{") ? !segment.isEmpty : part == segment else { return nil }
      if part.hasPrefix("{") { found[String(part.dropFirst().dropLast())] = segment }
      rest.removeFirst()
    }
    return rest.isEmpty ? found : nil
  }
}
