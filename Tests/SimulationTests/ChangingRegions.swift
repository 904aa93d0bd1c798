import Catalog
import Coordinator
import Environment
import Messages
import Node
import Testing

@testable import Simulation

/// Regions by their numbers, and what must be true of their replicas.
final class ChangingRegions {
  private static let keys: [String] = (0..<4).map { "k\($0)" }
  let test: TestWorld
  private let uniqueID: [UInt8]
  /// Regions that have deleted or lost their table, and that nobody has added since.
  private var emptied: Set<Int> = []
  private var wiped: Set<Int> = []
  private var steps: [String] = []
  private var written: [String] = ChangingRegions.keys
  /// What a replica that was added must have when it first serves.
  private var owed: [Int: [String]] = [:]

  init(seed: UInt64, count: Int, replicas: [Int]) throws {
    test = TestWorld(seed: seed, regions: count)
    try test.make()
    uniqueID = try #require(test.table(in: test.here)).uniqueID
    try test.put(Self.keys, 1, in: test.here)
    test.world.run(for: .seconds(1))
    for region in replicas {
      #expect(add(region, from: 0))
      try settle()
    }
  }

  private var all: Range<Int> { test.world.regions.indices }
  private var story: Comment { "\(steps) \(all.map { table(in: $0).map { "\($0.status) \($0.replicas)" } ?? "none" })" }

  func table(in region: Int) -> Table? {
    test.world.regions[region].node(NodeID(1))?.catalog?.table(uniqueID: uniqueID)
  }

  var holders: [Int] { all.filter { table(in: $0) != nil } }

  func listed(by region: Int) -> [Int] {
    all.filter { table(in: region)?.replicatedTo.contains(SimulatedWorld.name($0)) == true }
  }

  // MARK: Changes

  func add(_ region: Int, from source: Int) -> Bool {
    let name: String = SimulatedWorld.name(region)
    // A replica that has failed must be removed first.
    guard
      !all.contains(where: { table(in: $0)?.replicas.contains { $0.region == name && $0.status == .failed } == true })
    else { return false }
    let keys: [String] = table(in: source) == nil ? [] : held(by: source)
    guard let table: Table = table(in: source),
      !table.replicas.contains(where: { $0.region == name || $0.status == .draining }),
      alter(table, in: source, others: (table.definition.replicas?.others ?? []) + [name])
    else { return false }
    emptied.remove(region)
    if self.table(in: region) == nil { owed[region] = owed[region] ?? keys }
    steps.append("add \(region) from \(source)")
    return true
  }

  func remove(_ region: Int, from source: Int) -> Bool {
    let name: String = SimulatedWorld.name(region)
    guard let table: Table = table(in: source), let others: [String] = table.definition.replicas?.others,
      others.contains(name), alter(table, in: source, others: others.filter { $0 != name })
    else { return false }
    steps.append("remove \(region) from \(source)")
    owed = owed.mapValues { _ in Self.keys }
    return true
  }

  private func alter(_ table: Table, in region: Int, others: [String]) -> Bool {
    guard table.offered.status == .active else { return false }
    let cluster: SimulatedCluster = test.world.regions[region]
    var definition: TableDefinition = table.definition
    definition.stream = .newAndOldImages
    definition.replicas = others.isEmpty ? nil : ReplicaRegions(own: SimulatedWorld.name(region), others: others)
    let alteration = TableAlteration(of: table, to: definition, atMs: cluster.wallTimesMs.newest)
    guard case .catalog(.table)? = test.call(cluster, .alterTable(alteration)) else { return false }
    return true
  }

  func deleteTable(in region: Int) -> Bool {
    let cluster: SimulatedCluster = test.world.regions[region]
    guard let table: Table = table(in: region), table.offered.status == .active,
      !table.actedAsSource(atMs: cluster.wallTimesMs.newest),
      case .catalog(.table)? = test.call(cluster, .deleteTable(name: table.name))
    else { return false }
    noteEmptied(region, "delete")
    return true
  }

  func wipe(_ region: Int) {
    test.world.regions[region].wipe(NodeID(1))
    test.world.regions[region].start(NodeID(1))
    wiped.insert(region)
    // Some items may have been in that region only.
    owed = owed.mapValues { _ in Self.keys }
    noteEmptied(region, "wipe")
  }

  private func noteEmptied(_ region: Int, _ step: String) {
    steps.append("\(step) \(region)")
    let name: String = SimulatedWorld.name(region)
    // An addition that is under way may still make the table.
    if !all.contains(where: { table(in: $0)?.replicas.contains { $0.region == name && $0.isMadeFromHere } == true }) {
      emptied.insert(region)
    }
  }

  func write(in region: Int) {
    guard table(in: region)?.offered.status == .active else { return }
    written.append("w\(written.count)")
    // A table that is removed at this moment refuses the write.
    try? test.put([written[written.count - 1]], 1, in: test.world.regions[region])
    steps.append("write \(region)")
  }

  func cut(_ first: Int, _ second: Int) {
    test.world.cut(from: first, to: second)
    test.world.cut(from: second, to: first)
    steps.append("cut \(first) \(second)")
  }

  // MARK: What must be true

  func held(by region: Int) -> [String] { written.filter { test.holds([$0], 1, in: test.world.regions[region]) } }

  /// Afterwards every new replica that serves has what its source held.
  func run(for span: Span) {
    test.world.run(for: span)
    for region in all where table(in: region)?.offered.status == .active {
      guard let keys: [String] = owed.removeValue(forKey: region) else { continue }
      let isWhole: Bool = test.holds(keys, 1, in: test.world.regions[region])
      #expect(isWhole || table(in: region)?.offered.status != .active, "\(region) serves too early: \(story)")
    }
  }

  /// Ends all cuts. Every change then ends, and each region gets the writes of every other.
  func settle() throws {
    test.world.heal()
    if !becomesCalm() {
      // A region that lost its data while it was leaving may still be listed by some. And a replica that leaves waits
      // for a lost one that lacks its writes. The manual says what to do.
      for region in all where wiped.contains(region) && table(in: region)?.awaitsItems != false {
        _ = all.contains { remove(region, from: $0) }
      }
      try #require(becomesCalm(), "A change does not end: \(story)")
    }
    try expectAgreement()
  }

  private func becomesCalm() -> Bool {
    var calmLooks: Int = 0
    return test.isDone(within: .seconds(30)) {
      let isBusy: Bool = all.compactMap(table).contains { table in
        table.status != .active || table.replicas.contains { $0.status != .active && $0.status != .failed }
      }
      calmLooks = isBusy ? 0 : calmLooks + 1
      return calmLooks == 10
    }
  }

  private func expectAgreement() throws {
    run(for: .milliseconds(1))
    #expect(emptied.isDisjoint(with: holders), "A table came back: \(story)")
    let key: (Int) -> String = { [steps] in "from \($0) after \(steps.count)" }
    for region in holders {
      let listed: Set<Int> = Set(listed(by: region) + [region])
      #expect(listed.isSuperset(of: holders) && listed.subtracting(holders).isSubset(of: wiped), "\(story)")
      try test.put([key(region)], 2, in: test.world.regions[region])
    }
    let areEqual: Bool = test.isDone(within: .seconds(10)) {
      holders.allSatisfy { test.holds(holders.map(key), 2, in: test.world.regions[$0]) }
    }
    #expect(areEqual, "A write does not arrive: \(story)")
    // Until a lost region is removed, its last writes may be in some regions only.
    guard listed(by: 0).allSatisfy(holders.contains) else { return }
    let areSame: Bool = test.isDone(within: .seconds(10)) { Set(holders.map(held)).count == 1 }
    #expect(areSame, "Replicas differ: \(holders.map(held)) \(story)")
  }
}
