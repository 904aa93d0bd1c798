import Bytes
public import Messages

/// When each index, the class and the billing of a global table were changed last. Regions compare them one by one, so that a
/// change in one region does not undo an unrelated change in another. A deleted index keeps its time.
public struct SettingTimes: Equatable, Sendable {
  /// Stored. No index can have these names.
  private static let (tableClass, billing) = ("#class", "#billing")
  /// The oldest times are forgotten first. A setting without a time follows the later definition.
  private static let countMax = 200

  /// The hybrid times of ``Table/shared``, by the name of the index or setting.
  private var times: [String: UInt64] = [:]

  private var newestFirst: [(key: String, value: UInt64)] { times.ordered { ($0.value, $0.key) > ($1.value, $1.key) } }

  /// Gives that time to each setting in which the definitions differ. An index's throughput belongs to the billing.
  mutating func date(from old: TableDefinition, to new: TableDefinition, at time: UInt64) {
    var changed: [String: UInt64] = [:]
    if old.tableClass != new.tableClass { changed[Self.tableClass] = time }
    if old.billingMode != new.billingMode || old.throughput != new.throughput { changed[Self.billing] = time }
    for name in (old.indexes + new.indexes).map(\.name) where old[index: name] != new[index: name] {
      var rebilled = old[index: name]
      rebilled?.throughput = new[index: name]?.throughput
      changed[rebilled == new[index: name] ? Self.billing : name] = time
    }
    raise(to: changed)
  }

  /// Gives the definition with these times each setting that the other definition changed later.
  mutating func merge(_ other: TableDefinition, _ otherTimes: SettingTimes, into definition: inout TableDefinition) {
    let own = times
    raise(to: otherTimes.times)
    let taken = newestFirst.filter { $0.value != own[$0.key] }.map(\.key)
    guard !taken.isEmpty else { return }
    let billed = taken.contains(Self.billing) ? other : definition
    if taken.contains(Self.tableClass) { definition.tableClass = other.tableClass }
    definition.takeIndexes(taken, from: other)
    definition.takeBilling(from: billed)
  }

  private mutating func raise(to others: [String: UInt64]) {
    times.merge(others, uniquingKeysWith: max)
    for forgotten in newestFirst.dropFirst(Self.countMax) { times[forgotten.key] = nil }
  }
}

/// ```
/// array of: name (string) | time (u64)
/// ```
extension SettingTimes {
  func encode(into writer: inout ByteWriter) {
    writer.array(newestFirst) {
      $0.string($1.key)
      $0.u64($1.value)
    }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    let pairs = try reader.array { (input) throws(MalformedBytes) in (try input.string(), try input.u64()) }
    times = Dictionary(pairs, uniquingKeysWith: max)
  }
}

extension TableDefinition {
  fileprivate subscript(index name: String) -> IndexDefinition? { indexes.first { $0.name == name } }

  private var keyAttributes: [KeyAttribute] { key.attributes + indexes.flatMap(\.key.attributes) }

  /// Leaves out an index that needs another type for a key attribute: no item with that attribute could be written.
  fileprivate mutating func takeIndexes(_ names: [String], from other: TableDefinition) {
    indexes.removeAll { names.contains($0.name) && $0 != other[index: $0.name] }
    for index in other.indexes where names.contains(index.name) && self[index: index.name] == nil {
      let clashes = index.key.attributes.contains { new in keyAttributes.contains { $0.name == new.name && $0 != new } }
      if !clashes { indexes.append(index) }
    }
    let used = keyAttributes
    attributes.removeAll { !used.contains($0) }
    for attribute in used where !attributes.contains(attribute) { attributes.append(attribute) }
  }

  /// An index that was made on demand gets the throughput of a provisioned table.
  fileprivate mutating func takeBilling(from other: TableDefinition) {
    (billingMode, throughput) = (other.billingMode, other.throughput)
    for (place, index) in indexes.enumerated() where index.kind == .global {
      let provisioned = other[index: index.name]?.throughput ?? index.throughput ?? throughput
      indexes[place].throughput = billingMode == .provisioned ? provisioned : nil
    }
  }
}

extension Catalog {
  public internal(set) subscript(timesOf table: TableID) -> SettingTimes {
    get { settingTimes[table] ?? SettingTimes() }
    set { settingTimes[table] = newValue == SettingTimes() ? nil : newValue }
  }
}
