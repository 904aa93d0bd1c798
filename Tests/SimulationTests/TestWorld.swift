import Catalog
import Coordinator
import Environment
import Items
import Messages
import Node
import Testing

@testable import Simulation

struct TestFailure: Error {
  var text: String
}

/// Several regions, usually two, and a table that all have.
final class TestWorld {
  let world: SimulatedWorld
  static let table = "everywhere"

  /// - Parameter latecomers: nodes of the second region that can be started and made members.
  init(seed: UInt64, latecomers: Int = 0, residencies: [TableResidency] = [], archiving: ArchivePace? = nil) {
    let options = [0, 1].map { (region: UInt64) in
      var options = SimulationOptions(seed: seed &* 2 &+ region)
      options.shards = 2
      options.archiving = archiving
      options.tickInterval = .milliseconds(20)
      if region == 1 {
        options.latecomers = latecomers
        options.nodes += latecomers
      }
      return options
    }
    let weather = Weather(lossPerMille: 0, duplicatesPerMille: 10, delayMax: .milliseconds(20))
    world = SimulatedWorld(options, weather: weather, residencies: residencies, trace: Trace(), seed: seed)
  }

  /// Regions of one node each.
  init(seed: UInt64, regions: Int, coordinators: Int = 1) {
    let options: [SimulationOptions] = (0..<UInt64(regions)).map { region in
      var options = SimulationOptions(seed: seed &* UInt64(regions) &+ region)
      (options.nodes, options.replication, options.shards, options.coordinators) = (1, 1, 2, coordinators)
      options.tickInterval = .milliseconds(20)
      return options
    }
    let weather = Weather(lossPerMille: 0, duplicatesPerMille: 10, delayMax: .milliseconds(20))
    world = SimulatedWorld(options, weather: weather, trace: Trace(), seed: seed)
  }

  var here: SimulatedCluster { world.regions[0] }
  var there: SimulatedCluster { world.regions[1] }

  // MARK: Calls

  func call(_ region: SimulatedCluster, _ call: Call) -> CallOutcome? {
    var found: CallOutcome?
    region.submit(call) { found = $0 }
    world.run(for: .seconds(20)) { found != nil }
    return found
  }

  func table(in region: SimulatedCluster, _ name: String = table) -> Table? {
    _ = call(region, .refreshCatalog)
    return region.coordinator(0)?.catalog.table(named: name)
  }

  /// Makes a table in the first region.
  func make(_ name: String = table) throws {
    let unique = [UInt8](repeating: UInt8(name.utf8.count), count: 16)
    let create = Call.createTable(TestRegion.definition(name), createdAtMs: 0, uniqueID: unique)
    let isMade = isDone(within: .seconds(20)) {
      if case .catalog(.table)? = call(here, create) { true } else { false }
    }
    #expect(isMade)
    _ = try #require(table(in: here, name))
  }

  /// Says that the table of the first region is to have a replica in the second one, or is to have none.
  func change(_ name: String = table, isReplicated: Bool) throws {
    #expect(isDone(within: .seconds(10)) { table(in: here, name)?.status == .active })
    let known = try #require(table(in: here, name))
    var definition = known.definition
    definition.stream = .newAndOldImages
    definition.replicas = isReplicated ? ReplicaRegions(own: "r1", others: ["r2"]) : nil
    let outcome = call(here, .alterTable(TableAlteration(of: known, to: definition, atMs: here.wallTimesMs.newest)))
    guard case .catalog(.table)? = outcome else {
      throw TestFailure(text: "The table is not changed: \(String(describing: outcome))")
    }
  }

  /// Whether the table's replica in the second region is complete; nil where there is none.
  func isReplicated(_ name: String = table) -> Bool? {
    table(in: here, name)?.replicas.first.map { $0.status == .active }
  }

  /// Asks again and again, for so long at most.
  func isDone(within span: Span, _ condition: () -> Bool) -> Bool {
    let deadline = here.now + span
    while !condition() {
      guard here.now < deadline else { return false }
      world.run(for: .milliseconds(100))
    }
    return true
  }

  // MARK: Items

  func put(_ keys: [String], _ value: Int, in region: SimulatedCluster) throws {
    guard let found = self.table(in: region) else { throw TestFailure(text: "The region has no table.") }
    for key in keys {
      let new = item(key, ["n": .number(Number(value))])
      let write = ItemWrite(key: SimulationTests.key(found.id, key), action: .put(new))
      guard case .written? = call(region, .write(write)) else { throw TestFailure(text: "\(key) is not written.") }
    }
  }

  func holds(_ keys: [String], _ value: Int, in region: SimulatedCluster) -> Bool {
    guard let known = self.table(in: region) else { return false }
    return keys.allSatisfy { key in
      guard case .item(let found)? = call(region, .get(SimulationTests.key(known.id, key), consistent: true)) else {
        return false
      }
      return number("n", of: found) == value
    }
  }

  // MARK: Leaders

  func leader(of shard: ShardID, in region: SimulatedCluster) throws -> NodeID {
    func leads(_ id: NodeID) -> Bool {
      region.node(id)?.status.contains { $0.shard == shard && $0.leader == id } ?? false
    }
    #expect(isDone(within: .seconds(10)) { region.nodeIDs.count(where: leads) == 1 })
    return try #require(region.nodeIDs.first(where: leads))
  }
}
