import Catalog
import Coordinator
import Environment
import Messages
import Node

/// A table whose replica in another region comes and goes. While one node stays broken, each change of these still comes to
/// its end in time.
final class GlobalReplicasCheck: SimulationCheck {
  private static let table = "visitor"
  private static let items = 3
  private static let pauseMax: UInt64 = 1_500_000_000

  private let world: SimulatedWorld
  private let clocks: GlobalClocks
  private var random: SeededRandom
  private var isRunning = false
  /// The change that is under way: whether there is to be a replica, and since when.
  private var wanted: (isReplicated: Bool, since: Instant)?
  private(set) var changes = 0

  init(_ world: SimulatedWorld, seed: UInt64) {
    self.world = world
    clocks = GlobalClocks(world)
    random = SeededRandom(seed: seed)
  }

  private var region: SimulatedCluster { world.regions[0] }
  /// The one that the replica is in.
  private let other = SimulatedWorld.name(1)

  // MARK: Check

  func begin() {
    isRunning = true
    clocks.watch()
    make()
  }

  func majorityIsHealed(broken: NodeID?) {
    // From now on it has as long as everything else that is asked for now.
    if let wanted { self.wanted = (wanted.isReplicated, region.now) }
  }

  func hasAnswered(before time: Instant) -> Bool { isIdle || wanted.map { $0.since >= time } ?? true }

  func stop() { isRunning = false }

  var isIdle: Bool { wanted == nil || clocks.areFarApart }

  func judge() -> [Violation] {
    guard !isIdle, let wanted else { return [] }
    let state = wanted.isReplicated ? "added" : "removed"
    return [Violation(.regions, "a replica is being \(state) for ever: \(replica.map { "\($0.status)" } ?? "gone")")]
  }

  // MARK: The table

  private func later(_ action: @escaping () -> Void) { region.schedule(after: .milliseconds(100), action) }

  private func rest(_ action: @escaping () -> Void) {
    region.schedule(after: Span(nanoseconds: 1 + random.below(Self.pauseMax)), action)
  }

  private var known: Table? { region.coordinator(0)?.catalog.table(named: Self.table) }

  private var replica: TableReplica? { known?.replicas.first { $0.region == other } }

  private func make() {
    guard isRunning else { return }
    var definition = SimulatedTable.definition
    definition.name = Self.table
    let create = Call.createTable(definition, createdAtMs: 0, uniqueID: [UInt8](repeating: 6, count: 16))
    region.submit(create) { [self] outcome in
      switch outcome {
      case .catalog(.table(let table)):
        fill(table.id)
        rest { [self] in change() }
      case .catalog(.tableExists): rest { [self] in change() }
      default: later { [self] in make() }
      }
    }
  }

  private func fill(_ table: TableID) {
    for number in 1...Self.items {
      let key = "v\(number)"
      let item = SimulatedTable.item(key, number * SimulatedTable.step, bodyBytes: 8)
      region.submit(.write(ItemWrite(key: SimulatedTable(id: table).row(key), action: .put(item)))) { _ in }
    }
  }

  /// Adds the replica or takes it away, whichever it is time for.
  private func change() {
    guard isRunning else { return }
    wanted = (replica == nil, region.now)
    follow()
  }

  /// Asks for what is wanted until it is so. A request may get lost, or come at a time when the table is being changed.
  private func follow() {
    region.submit(.refreshCatalog) { [self] _ in
      guard let wanted, let table = known else { return later { [self] in follow() } }
      if wanted.isReplicated ? replica?.status == .active : replica == nil {
        changes += 1
        self.wanted = nil
        return rest { [self] in change() }
      }
      let isAsked = wanted.isReplicated ? replica != nil : replica?.status != .active
      guard !isAsked, table.status == .active else { return later { [self] in follow() } }
      ask(table, wanted.isReplicated)
    }
  }

  private func ask(_ table: Table, _ isReplicated: Bool) {
    var definition = table.definition
    definition.stream = .newAndOldImages
    definition.replicas = isReplicated ? ReplicaRegions(own: SimulatedWorld.name(0), others: [other]) : nil
    let alteration = TableAlteration(of: table, to: definition, atMs: region.wallTimesMs.newest)
    region.submit(.alterTable(alteration)) { [self] _ in later { [self] in follow() } }
  }
}
