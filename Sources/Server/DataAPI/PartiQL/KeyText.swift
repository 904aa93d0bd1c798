internal import Catalog
internal import Expressions
internal import Items
internal import PartiQL

/// Keys and ranges as `EXPLAIN` shows them.
enum KeyText {
  static func of(_ read: KeyRead, _ keys: SourceKeys) -> String {
    let ranges: [String] = read.ranges.map { term(keys.sort?.name ?? [], $0) }
    return ([term(keys.partition.name, .equal(read.partition))] + ranges).joined(separator: " AND ")
  }

  static func of(_ item: AttributeMap, _ schema: KeySchema) -> String {
    schema.attributes.compactMap { key in item[key.name].map { term(key.name, .equal($0)) } }.joined(separator: " AND ")
  }

  private static func term(_ key: [UInt8], _ condition: SortCondition) -> String {
    let name: String = String(decoding: key, as: UTF8.self)
    let value: String = condition.operands.map(literal).joined(separator: " AND ")
    return switch condition {
    case .equal: "\(name) = \(value)"
    case .less: "\(name) < \(value)"
    case .lessOrEqual: "\(name) <= \(value)"
    case .greater: "\(name) > \(value)"
    case .greaterOrEqual: "\(name) >= \(value)"
    case .between: "\(name) BETWEEN \(value)"
    case .beginsWith: "begins_with(\(name), \(value))"
    }
  }

  private static func literal(_ value: AttributeValue) -> String {
    switch value {
    case .string(let bytes): "'\(String(decoding: bytes, as: UTF8.self).replacing("'", with: "''"))'"
    case .number(let number): number.description
    case .binary(let bytes): "base64:\(String(decoding: Base64.encode(bytes), as: UTF8.self))"
    default: fatalError("A key is a string, a number or a binary.")
    }
  }
}
