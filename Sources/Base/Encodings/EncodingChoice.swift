/// What the user said about a file's encoding, and how it can be said. A byte-order mark overrules it.
package struct EncodingChoice: Sendable {
  /// For files that must be UTF-8 or have a byte-order mark.
  package static let unicode = EncodingChoice(nil, namedWith: nil)
  private static let label = "encoding="

  let name: String?
  let advice: String?

  /// - Parameter advice: how to name an encoding, such as `--encoding NAME`.
  package init(_ name: String?, namedWith advice: String?) {
    self.name = name
    self.advice = advice
  }

  /// A part `encoding=NAME` of the path, between dots or slashes, overrules `name`. An import has no other way to say
  /// it: the SDKs refuse unknown parameters, and a bucket that is a folder has no metadata.
  package init(
    path: String, or name: String? = nil,
    namedWith advice: String = "a file name like visits.encoding=NAME.csv"
  ) {
    let part = path.split { $0 == "/" || $0 == "." }.last { $0.hasPrefix(Self.label) }
    self.init(part.map { String($0.dropFirst(Self.label.count)) } ?? name, namedWith: advice)
  }

  /// Why the name cannot be used; nil if it can.
  package static func refusal(of name: String) -> String? {
    guard UTF8Converter(from: name) == nil else { return nil }
    return "the encoding '\(name)' is unknown on this system; 'iconv --list' shows the known ones"
  }
}
