internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Messages

/// How much a table and its indexes hold, over all shards.
package struct TableSizes {
  var table = TableSize()
  var indexes: [TableID: TableSize] = [:]
}

extension Exchange {
  /// Answers with one table under `member`, with its sizes.
  ///
  /// - Parameter earlier: what the table was before the change that is being answered.
  func succeedWithSizes(_ member: StaticString, _ table: Table, earlier: TableDefinition? = nil) {
    // The answer to a change shows a new index as it began: empty.
    let indexes = table.indexes.filter { earlier == nil || $0.status != .creating }
    sizes(of: table, indexes) { [self] in succeed(member, table, $0, earlier: earlier) }
  }

  private func sizes(of table: Table, _ indexes: [TableIndex], _ body: @escaping (TableSizes) -> Void) {
    let ids = [table.id] + indexes.map(\.id)
    guard table.status == .active || table.status == .updating else { return body(TableSizes()) }
    sizes(of: ids) {
      body(TableSizes(table: $0[0], indexes: Dictionary(uniqueKeysWithValues: zip(ids, $0).dropFirst())))
    }
  }
}
