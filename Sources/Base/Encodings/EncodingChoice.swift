/// What the user said about a file's encoding, and how it can be said. A byte-order mark overrules it.
package struct EncodingChoice: Sendable {
  /// For files that must be UTF-8 or have a byte-order mark.
  package static let unicode = EncodingChoice(nil, namedWith: nil)
  private static let label = "encoding="

  let name: String?
  let advice: String?
  /// The name comes from an option or a key, which may have been meant for another file.
  private(set) var isShared = false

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
    if let part = path.split(whereSeparator: { $0 == "/" || $0 == "." }).last(where: { $0.hasPrefix(Self.label) }) {
      self.init(String(part.dropFirst(Self.label.count)), namedWith: "another encoding=NAME in its path")
    } else {
      self.init(name, namedWith: advice)
      isShared = name != nil
    }
  }

  /// Why the name cannot be used; nil if it can.
  package static func refusal(of name: String) -> String? { fault(of: name)?.message }

  static func fault(of name: String) -> TextFault? {
    guard UTF8Converter(from: name) == nil else { return nil }
    return TextFault(
      cause: "the encoding '\(name)' is unknown",
      remedy: "write it like utf-8, windows-1252 (Windows calls that ANSI in western Europe), "
        + "windows-1250 or cp932. 'iconv --list' shows all names")
  }
}
