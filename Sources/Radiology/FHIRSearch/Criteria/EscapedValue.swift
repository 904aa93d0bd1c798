/// A value of a query, in which a backslash takes the meaning from `,`, `|`, `$` and itself.
struct EscapedValue {
  private let characters: ArraySlice<(byte: UInt8, isEscaped: Bool)>

  var bytes: [UInt8] { characters.map(\.byte) }
  var text: String { String(decoding: bytes, as: UTF8.self) }
  var isEmpty: Bool { characters.isEmpty }

  /// A client that does not encode the plus of a zone or an exponent sends a space.
  var withPluses: [UInt8] { bytes.map { $0 == UInt8(ascii: " ") ? UInt8(ascii: "+") : $0 } }

  func split(at separator: Unicode.Scalar) -> [Self] {
    characters.split(omittingEmptySubsequences: false) { $0 == (UInt8(ascii: separator), false) }
      .map(Self.init(characters:))
  }
}

extension EscapedValue {
  init(_ text: String) {
    characters = text.utf8.reduce(into: []) { read, byte in
      let isEscaped = read.last.map { $0 == (UInt8(ascii: "\\"), false) } == true && ",|$\\".utf8.contains(byte)
      if isEscaped { read.removeLast() }
      read.append((byte, isEscaped))
    }
  }
}

extension String {
  /// Empty parts are kept, so there is at least one.
  func parts(at separator: Character, splits: Int = .max) -> [String] {
    split(separator: separator, maxSplits: splits, omittingEmptySubsequences: false).map(String.init)
  }
}
