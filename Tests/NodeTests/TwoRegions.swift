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

  private static let connection: UInt64 = 9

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
    var definition = known.definition
    change(&definition)
    guard case .table = try here.command(.alterTable(TableAlteration(of: known, to: definition, atMs: 10))) else {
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
      carry(from: here, to: there, of: "r2")
      carry(from: there, to: here, of: "r1")
    }
    return isDone()
  }

  private func carry(from asker: TestNode, to other: TestNode, of region: String) {
    let requests = asker.regional.filter { $0.node == other.id }.map(\.request)
    let responses = other.responses.flatMap(\.responses)
    asker.regional = []
    other.responses = []
    guard !isCut else { return }
    other.running.received(requests, connection: Self.connection, now: other.now)
    asker.running.received(responses, from: other.id, of: region, now: asker.now)
  }
}
