package import Catalog
internal import Items
package import Messages

/// A table as the operations see it, made once for each version of the catalog.
package final class TableHandle {
  package let table: Table
  /// The attributes of the primary key, partition first.
  let ownKeys: [KeyAttribute]
  /// Of the indexes, each once: attributes whose type an item must respect where it has them.
  let indexKeys: [KeyAttribute]
  /// In the order of their definitions.
  let indexes: [IndexHandle]
  /// Each of ``indexKeys`` with each index that has it. If an item violates several, the service names the first.
  let indexKeyUses: [(key: KeyAttribute, index: IndexDefinition)]
  /// Those that writes reach. They have checks of their own, and are left out of ``indexKeys`` and ``indexKeyUses``.
  let vectorIndexes: [IndexHandle]

  init(_ table: Table) {
    self.table = table.offered
    var keys: [KeyAttribute] = []
    let own = table.definition.key.attributes
    let keyed = table.definition.indexes.filter { $0.kind != .vector }
    for attribute in keyed.flatMap(\.key.attributes)
    where !own.contains(attribute) && !keys.contains(attribute) {
      keys.append(attribute)
    }
    ownKeys = own
    indexKeys = keys
    indexKeyUses = keyed.sorted { $0.name < $1.name }.flatMap { index in
      index.key.attributes.filter { !own.contains($0) }.map { (key: $0, index: index) }
    }
    indexes = table.definition.indexes.compactMap { definition in
      table.index(named: definition.name).map { IndexHandle($0, definition, of: table) }
    }
    vectorIndexes = indexes.filter { $0.definition.kind == .vector && $0.status != .deleting }
  }

  /// Those that changes of items are written to.
  var writtenIndexes: [IndexHandle] { indexes.filter { $0.status != .deleting } }

  var hasLocalIndexes: Bool { indexes.contains { $0.isLocal } }

  package var id: TableID { table.id }
  package var name: String { table.name }
  package var key: KeySchema { table.definition.key }
  var isActive: Bool { table.status == .active || table.status == .updating }
}

/// The handles of the catalog that was seen last.
struct TableCache {
  private var version: UInt64 = 0
  private var foundings: Int = 0
  private var handles: [String: TableHandle] = [:]
  /// Comparing a name is quicker than hashing it.
  private var last: (name: String, handle: TableHandle)?

  mutating func handle(named name: String, of target: any CallTarget) -> TableHandle? {
    let newest: UInt64 = target.catalogVersion
    if newest != version || foundings != target.foundings {
      (version, foundings) = (newest, target.foundings)
      handles.removeAll(keepingCapacity: true)
      last = nil
    }
    if let last, last.name == name { return last.handle }
    if let handle = handles[name] {
      last = (name, handle)
      return handle
    }
    guard let table = target.table(named: name) else { return nil }
    let handle = TableHandle(table)
    handles[name] = handle
    return handle
  }
}
