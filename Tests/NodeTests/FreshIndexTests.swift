import Catalog
import Environment
import Messages
import Node
import Testing

/// One node with the settings of `gantry local`.
@Suite struct FreshIndexTests {
  /// Writes at random, with power cuts. Even seeds split the shard.
  /// Returns how many of the reads and counts that followed a write missed it.
  private func staleAnswers(seed: UInt64, isFresh: Bool) throws -> (reads: Int, counts: Int) {
    var random = SeededRandom(seed: seed)
    let cluster = TestCluster(nodes: 1) {
      $0.fixesScanOrder = true
      $0.hasFreshIndexes = isFresh
      // Without a delay, the test cluster would update the index before the read.
      $0.indexDelay = .milliseconds(50)
    }
    try cluster.start()
    let table = try IndexedTable(cluster)
    let layout = try table.layout("all")
    #expect(table.id >= FixedOrder.firstTable)
    var (names, stale) = (Set<String>(), (reads: 0, counts: 0))
    for step in 0..<40 {
      let (name, deletes) = ("i\(random.next() % 8)", random.next() % 3 == 0)
      let answer = deletes ? table.delete(name) : table.put(name, "g\(step)")
      guard case .written? = answer else { throw TestFailure("A write was not acknowledged.") }
      if deletes { names.remove(name) } else { names.insert(name) }
      if step == 15, seed % 2 == 0 { try table.split(ShardID(1)) }
      if random.next() % 10 == 0 {
        cluster.nodes[0].crash(&random)
        try cluster.start()
      }
      if random.next() % 2 == 0 {
        let rows = try table.rows(layout.id)
        let faults = try IndexComparison.faults(of: layout, items: table.rows(table.id), rows: rows)
        if !faults.isEmpty || rows.count != names.count { stale.reads += 1 }
      } else {
        var counts = [0, 0]
        for shard in table.map.shards {
          guard case .sizes(let sizes)? = cluster.ask(.sizes([table.id, layout.id]), shard: shard.id) else {
            throw TestFailure("The shard gave no sizes.")
          }
          counts = zip(counts, sizes).map { $0 + Int($1.rows) }
        }
        if counts != [names.count, names.count] { stale.counts += 1 }
      }
    }
    return stale
  }

  @Test(arguments: UInt64(1)...6) func readsAndCountsShowEveryAcknowledgedWrite(seed: UInt64) throws {
    let stale = try staleAnswers(seed: seed, isFresh: true)
    #expect(stale.reads == 0 && stale.counts == 0)
  }

  @Test func theyLagWithoutTheSetting() throws {
    let stale = try staleAnswers(seed: 1, isFresh: false)
    #expect(stale.reads > 0 && stale.counts > 0)
  }
}
