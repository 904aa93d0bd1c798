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

  /// Asks each shard what it last counted. A shard that nobody answers for, or that has not counted yet, adds nothing:
  /// DynamoDB's figures are as old as six hours, and a description is no reason to fail.
  private func sizes(of table: Table, _ indexes: [TableIndex], _ body: @escaping (TableSizes) -> Void) {
    let ids = [table.id] + indexes.map(\.id)
    let serves = table.status == .active || table.status == .updating
    let shards = serves ? service.target.catalog.shardMap?.shards.map(\.id) ?? [] : []
    gather(shards.map { .sizes(ids, $0) }) { outcomes in
      var sum = TableSizes()
      for case .sizes(let sizes) in outcomes {
        for (id, size) in zip(ids, sizes) {
          if id == table.id { sum.table += size } else { sum.indexes[id, default: TableSize()] += size }
        }
      }
      body(sum)
    }
  }
}
