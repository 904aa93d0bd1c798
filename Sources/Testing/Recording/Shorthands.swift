internal import Items

extension JSONValue {
  init(pairs: [(String, JSONValue)]) { self = .object(pairs.map { Member(name: Array($0.utf8), value: $1) }) }

  var bytes: [UInt8]? { if case .string(let bytes) = self { bytes } else { nil } }

  func list(_ name: StaticString) -> [JSONValue] { self[name]?.elements ?? [] }

  func only(_ names: String...) -> JSONValue {
    JSONValue(pairs: names.compactMap { name in member(name).flatMap { $0 == .null ? nil : (name, $0) } })
  }

  static func weight(_ weight: Double) -> JSONValue {
    let hundredths = max(Int((100 * weight).rounded()), 1)
    return hundredths % 100 == 0 ? .integer(hundredths / 100) : .decimal(Double(hundredths) / 100)
  }

  static func unlessEmpty(_ elements: [JSONValue]) -> JSONValue? { elements.isEmpty ? nil : .array(elements) }
}

extension Array {
  /// In the order in which the groups first occur.
  func groups<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    let keys = map(key)
    let places = Dictionary(grouping: indices) { keys[$0] }
    return keys.withoutRepeats.map { places[$0, default: []].map { self[$0] } }
  }

  func sum<Value: AdditiveArithmetic>(_ value: (Element) -> Value) -> Value { reduce(.zero) { $0 + value($1) } }
}

extension Array where Element: Hashable {
  var withoutRepeats: [Element] {
    var seen = Set<Element>()
    return filter { seen.insert($0).inserted }
  }
}

extension [UInt8] {
  var decoded: String { String(decoding: self, as: UTF8.self) }
}

extension AttributeMap {
  var writeUnits: Int { (sizeBytes + 1023) / 1024 }
}
