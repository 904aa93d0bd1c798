internal import FoundationEssentials

/// JSON for `Codable` reports and state. It is too slow for the path of a request.
package enum JSONCoding {
  /// The description of the `DecodingError` may quote the input. Show only its `codingPath`.
  package static func decode<Value: Decodable>(_ type: Value.Type, from bytes: some Sequence<UInt8>) throws -> Value {
    try JSONDecoder().decode(type, from: Data(bytes))
  }

  /// One line. Members are sorted by name, and those that are nil are left out. All numbers must be finite.
  package static func encode(_ value: some Encodable) -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    guard let data = try? encoder.encode(value) else { fatalError("a \(type(of: value)) has no JSON form") }
    return String(decoding: data, as: UTF8.self)
  }
}
