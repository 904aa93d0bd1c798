import Catalog
import Messages
import Node
import Testing

/// Two regions of one node and one shard each, and a table in the first. Both nodes have the number 1.
final class TwoRegions {
  let here = TestNode()
  let there = TestNode()
  let table: TableID
  var isCut = false

  /// - Parameter change: of the first region's node.
  init(_ change: (inout NodeConfiguration) -> Void) throws {
    here.configuration.regions = [.init(name: "r2", nodes: [NodeID(1)])]
    there.configuration.regions = [.init(name: "r1", nodes: [NodeID(1)])]
    change(&here.configuration)
    for node in [here, there] {
      node.configuration.overlayBytesMax = 4 << 20
      node.wallTimeMs = 1_000
      try node.start()
    }
    table = try here.makeTable()
    try alter { $0.stream = .newAndOldImages }
  }

  var isReplicated: Bool { here.running.catalog?.table(table)?.replicas.first?.status == .active }

  func alter(_ change: (inout TableDefinition) -> Void) throws {
    let known = try #require(here.running.catalog?.table(table))
    guard case .table = try here.command(.alter(known, atMs: 10, change)) else {
      throw TestFailure("The table was not changed.")
    }
    run(ticks: 30)
  }

  func addReplica() throws { try alter { $0.replicas = ReplicaRegions(own: "r1", others: ["r2"]) } }

  /// Items of about 2 kB.
  func put(_ numbers: Range<Int>) {
    for number in numbers {
      #expect(here.ask(.write(.put(table, "i\(number)", [UInt8](repeating: 1, count: 2_000))))?.isWritten == true)
    }
  }

  /// A hundred ticks are a second.
  @discardableResult func run(ticks: Int = 1_000, until isDone: () -> Bool = { false }) -> Bool {
    for _ in 0..<ticks where !isDone() {
      for node in [here, there] { node.run(ticks: 1) }
      here.exchange(with: there, of: "r2", isCut: isCut)
      there.exchange(with: here, of: "r1", isCut: isCut)
    }
    return isDone()
  }
}
