internal import Bytes
internal import Dates
internal import Items
internal import PostgreSQL

/// An item as `gantry_mirror` has it. Mapping it again gives its row's *base*: the values that the row has unless somebody
/// has edited it.
struct MirroredItem: Sendable {
  static let columns =
    "pk, sk, CASE WHEN mapped_key IS NOT NULL THEN attributes END, has_dead_letter, generation, changed_at"

  private let pk: [UInt8]
  private let sk: [UInt8]
  private let json: [UInt8]
  private let isRefused: Bool
  let generation: Int
  let changedAt: Timestamp?

  /// Reads ``columns``. Nil for an item without a row.
  init?(_ rows: ResultRows, _ row: Int, from first: Int) {
    guard let json = rows.bytes(row, first + 2) else { return nil }
    self.json = json
    pk = PostgresText.unescaped(rows.bytes(row, first)!)
    sk = PostgresText.unescaped(rows.bytes(row, first + 1)!)
    isRefused = rows.flag(row, first + 3)
    generation = rows.integer(row, first + 4)!
    changedAt = rows.bytes(row, first + 5).flatMap { Timestamp(utf8: $0) }
  }

  func base(of name: RowName, _ rule: TableRule) -> MappedRow {
    var base = MappedRow(unknown: name, rule)
    guard let parsed = try? JSONValue(parsing: json), case .map(let item) = Self.value(parsed),
      let first = rule.partition.match(pk), let second = rule.sort == nil ? [] : rule.sort?.match(sk)
    else { return base }
    let parts = first + second
    for (index, column) in rule.columns.enumerated() where index != rule.key {
      do {
        let value = try column.value(Self.decodingBinary(item, for: column), parts: parts)
        // The row shows an earlier version of a refused item. Releases before pins did not note which.
        if !isRefused || value == column.defaultValue { base.values[index] = value }
      } catch {
        continue
      }
    }
    return base
  }

  /// JSON has lost the types of sets and binary values. Only a binary column needs them.
  private static func decodingBinary(_ item: AttributeMap, for column: ColumnRule) -> AttributeMap {
    guard column.type == .binary, case .attribute(let name) = column.source, case .string(let text) = item[name],
      let bytes = try? Base64.decode(text)
    else { return item }
    return AttributeMap([AttributeMap.Element(name: name, value: .binary(bytes))])
  }

  private static func value(_ json: JSONValue) -> AttributeValue {
    switch json {
    case .string(let text): return .string(PostgresText.unescaped(text))
    case .number(let digits): return (try? Number(parsing: digits)).map { .number($0) } ?? .null
    case .bool(let flag): return .bool(flag)
    case .null: return .null
    case .array(let elements): return .list(elements.map(value))
    case .object(let members):
      let elements = members.map { AttributeMap.Element(name: PostgresText.unescaped($0.name), value: value($0.value)) }
      return .map(AttributeMap(lastOf: elements))
    }
  }
}
