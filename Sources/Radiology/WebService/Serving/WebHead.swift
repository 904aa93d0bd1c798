internal import Bytes
package import HTTPTypes

/// The head of a request, taken apart.
package struct WebHead: Sendable {
  package let sent: HTTPRequest
  /// Both are still percent-encoded.
  package let path: String
  package let rawQuery: String
  package let query: [(name: String, value: String)]
  /// With names in lower case.
  package var headers: [String: String] = [:]

  package init(_ sent: HTTPRequest) throws {
    (self.sent, (path, rawQuery)) = (sent, (sent.path ?? "").cut(at: "?"))
    query = try Self.pairs(in: rawQuery)
    for field in sent.headerFields { headers.merge([field.name.canonicalName: field.value]) { "\($0),\($1)" } }
  }

  package static func pairs(in query: String) throws -> [(String, String)] {
    try query.split(separator: "&").map {
      let (name, value) = String($0.map { $0 == "+" ? " " : $0 }).cut(at: "=")
      return (try unescaped(name), try unescaped(value))
    }
  }

  /// It refuses what is not UTF-8. A repair would give two keys one name.
  package static func unescaped(_ text: String) throws -> String {
    let invalid = WebError(400, "InvalidURI", "The address must be percent-encoded UTF-8.")
    let pieces = Array(text.utf8).split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
    var bytes = Array(pieces[0])
    for piece in pieces.dropFirst() {
      guard piece.count >= 2, let byte = [UInt8](hexadecimal: piece.prefix(2)) else { throw invalid }
      bytes += byte + piece.dropFirst(2)
    }
    guard let text = String(validating: bytes, as: UTF8.self) else { throw invalid }
    return text
  }
}

extension String {
  /// The text before and after the first such ASCII character.
  package func cut(at separator: Unicode.Scalar) -> (String, String) {
    let before = utf8.prefix { $0 != UInt8(ascii: separator) }
    return (String(decoding: before, as: UTF8.self), String(decoding: utf8.dropFirst(before.count + 1), as: UTF8.self))
  }
}

extension StringProtocol {
  package var trimmed: String { String(drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed()) }
}
