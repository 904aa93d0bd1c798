/// Sections of `key = value`, read as the AWS CLI reads them.
///
/// Source: "Supported INI File Structure" in the manual of Python's `configparser`.
struct INIFile {
  private var sections: [(heading: Substring, values: [String: String])] = []

  init(_ text: String) {
    // A line that is indented further than the last key belongs to that key's value. No setting of ours has one.
    var keyIndent = Int.max
    for whole in text.split(whereSeparator: \.isNewline) {
      let (line, indent) = (Self.trimmed(whole), whole.prefix(while: \.isWhitespace).count)
      guard let first = line.first, first != "#", first != ";", indent <= keyIndent else { continue }
      if first == "[", let end = line.lastIndex(of: "]") {
        sections.append((Self.trimmed(line[..<end].dropFirst()), [:]))
        keyIndent = .max
      } else if !sections.isEmpty, let sign = line.firstIndex(where: { $0 == "=" || $0 == ":" }) {
        let key = Self.trimmed(line[..<sign]).lowercased()
        sections[sections.count - 1].values[key] = String(Self.trimmed(line[sign...].dropFirst()))
        keyIndent = indent
      }
    }
  }

  /// The last section whose heading fits, with what it inherits from `[DEFAULT]`.
  func section(where fits: (Substring) -> Bool) -> [String: String]? {
    let inherited = sections.last { $0.heading == "DEFAULT" }?.values ?? [:]
    return sections.last { fits($0.heading) }?.values.merging(inherited) { own, _ in own }
  }

  private static func trimmed(_ text: Substring) -> Substring {
    let start = text.drop(while: \.isWhitespace)
    return start.lastIndex { !$0.isWhitespace }.map { start[...$0] } ?? ""
  }
}
