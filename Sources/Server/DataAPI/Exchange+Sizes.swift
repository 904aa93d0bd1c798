internal import Catalog
internal import Coordinator
package import Messages

extension Exchange {
  /// Adds up what the shards last counted of these tables and indexes. A shard that nobody answers for, or that has not
  /// counted yet, adds nothing: DynamoDB's figures are as old as six hours, and a description is no reason to fail.
  package func sizes(of ids: [TableID], _ body: @escaping ([TableSize]) -> Void) {
    let shards = shardMap?.shards.map(\.id) ?? []
    gather(shards.map { .sizes(ids, $0) }) { [self] outcomes in
      var sums = ids.map { _ in TableSize() }
      for (shard, outcome) in zip(shards, outcomes) {
        if case .sizes(let sizes) = outcome {
          for (place, size) in zip(sums.indices, sizes) { sums[place] += size }
        } else if shardMap?.split(of: shard) != nil {
          return sizes(of: ids, body)
        }
      }
      body(sums)
    }
  }
}
