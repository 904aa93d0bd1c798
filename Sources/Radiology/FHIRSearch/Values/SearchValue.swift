internal import Bytes
internal import Digests
internal import FHIRModel
internal import Items

/// What a row holds. Keys sort by their bytes. An empty key says only that the element exists.
///
/// | kind | key | high | scope | text | detail |
/// | --- | --- | --- | --- | --- | --- |
/// | string | folded | | | folded | as written |
/// | token | code | | system | list of folded texts | list of an identifier's types |
/// | reference | id | | base URL | version | type |
/// | canonical | URL | | | version | |
/// | date | lowest | highest | see ``StoredMoment`` | | |
/// | number | lowest | highest | | | |
/// | quantity | lowest | highest | system | unit | code |
/// | uri | URI | | | URI | |
struct SearchValue: Hashable {
  /// The ends of an open range.
  static let (lowest, highest): ([UInt8], [UInt8]) = ([0], [0xFE])
  /// No key starts with this byte, and no text has it.
  static let beyond: [UInt8] = [0xFF]

  var key: [UInt8]
  var high: [UInt8]?
  var scope = 0
  var text: [UInt8]?
  var detail: [UInt8]?

  static func scope(_ name: [UInt8]?) -> Int {
    guard let name, !name.isEmpty else { return 0 }
    return Int(truncatingIfNeeded: Hash64.hash(name))
  }

  static func shortened(_ key: [UInt8]) -> [UInt8] {
    key.count > SearchLimits.keyBytesMax ? Array(key.prefix(SearchLimits.keyBytesMax)) + [0] + SHA256.hash(key) : key
  }

  /// Each entry stands between two marks, so that `position` finds an entry or its start.
  static func list(_ entries: [[UInt8]]) -> [UInt8]? {
    entries.isEmpty ? nil : entries.reduce(into: beyond) { $0 += $1 + beyond }
  }

  static func all(in node: FHIRNode, as kind: SearchParameter.Kind) -> [Self] {
    switch kind {
    case .string: strings(in: node.value)
    case .token: tokens(in: node)
    case .reference: reference(in: node).map { [$0] } ?? []
    case .date: time(in: node).map { [$0] } ?? []
    case .number, .quantity: amount(in: node).map { [$0] } ?? []
    case .uri: node.value.utf8.map { [Self(key: $0, text: $0)] } ?? []
    case .composite, .special: []
    }
  }
}

extension JSONValue {
  var utf8: [UInt8]? { if case .string(let bytes) = self { bytes } else { nil } }

  /// The values of a member that may repeat.
  func all(_ name: StaticString) -> [JSONValue] { self[name].map { $0.elements ?? [$0] } ?? [] }
}
