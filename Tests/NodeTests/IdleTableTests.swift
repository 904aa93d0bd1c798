import Catalog
import Messages
import Testing

@testable import Node

/// A write pays nothing for the tables that it does not change.
@Suite struct IdleTableTests {
  private static let idleCount: UInt8 = 40

  private func make(_ definition: TableDefinition, _ number: UInt8, on node: TestNode) throws -> Table {
    var definition = definition
    definition.name = "table\(number)"
    let unique = [UInt8](repeating: 100 + number, count: 16)
    guard case .table(let table) = try node.command(.createTable(definition, createdAtMs: 0, uniqueID: unique)) else {
      throw TestFailure("No table was made.")
    }
    try #require(node.run { node.status(of: definition.name) == .active })
    return try #require(node.running.catalog?.table(table.id))
  }

  /// The visits for ten puts into a plain table, and for ten into one with an index.
  private func indexVisits(idle: UInt8) throws -> [UInt64] {
    let node = TestNode()
    try node.start()
    let plain = try node.makeTable()
    let indexed = try (0...idle).map { try make(IndexedTable.definition(["all"]), $0, on: node).id }
    for table in indexed {
      node.run(ticks: 50)
      let answer = node.ask(.write(.put(table, "first")))
      try #require(answer?.isWritten == true, "\(String(describing: answer))")
    }
    return [plain, indexed[0]].map { table in
      node.run(ticks: 100)
      let before = node.running.indexes.tableVisits
      for number in 0..<10 { #expect(node.ask(.write(.put(table, "i\(number)")))?.isWritten == true) }
      return node.running.indexes.tableVisits - before
    }
  }

  @Test func aTurnVisitsNoIdleTableWithAnIndex() throws {
    let alone = try indexVisits(idle: 0)
    #expect(alone[0] == 0)
    #expect(alone[1] > 0)
    #expect(try indexVisits(idle: Self.idleCount) == alone)
  }

  @Test func aTurnVisitsNoIdleTableWithAReplica() throws {
    let regions = try TwoRegions { _ in }
    let here = regions.here
    let plain = try make(IndexedTable.definition([]), 0, on: here).id
    try regions.addReplica()
    try #require(regions.run { regions.isReplicated })
    for round in 1...2 {
      regions.put(round..<round + 1)
      regions.run(ticks: 100)
      #expect(here.running.regionChanges.carried == UInt64(round), "A table that was idle sends again.")
      let before = here.running.regions.tableVisits
      for number in 0..<10 { #expect(here.ask(.write(.put(plain, "i\(number)")))?.isWritten == true) }
      regions.run(ticks: 10)
      #expect(here.running.regions.tableVisits == before)
    }
  }
}
