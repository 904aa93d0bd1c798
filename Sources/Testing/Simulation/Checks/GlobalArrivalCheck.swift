import Catalog
import Coordinator
import Environment
import Messages

/// While one node of a region stays broken, every other region's changes still arrive there in time. Whoever sends them has
/// to find the leader that follows a dead one.
final class GlobalArrivalCheck: SimulationCheck {
  /// A write in one region that has to be seen in all others.
  private struct Journey {
    var from: Int
    var key: String
    var value: Int
    var begunAt: Instant
    /// Regions in which it was not seen yet.
    var missing: [Int]
  }

  /// So many fall on several shards.
  private static let keysOfARegion = 4
  private static let interval = Span.seconds(1)
  private static let lookInterval = Span.milliseconds(250)

  private let world: SimulatedWorld
  private var journeys: [Journey] = []
  private var value = 0
  private var isDemanding = false
  /// Raised when faults return: what was written before may take its time.
  private var epoch = 0
  private let clocks: GlobalClocks

  init(_ world: SimulatedWorld) {
    self.world = world
    clocks = GlobalClocks(world)
  }

  func begin() { clocks.watch() }

  func majorityIsHealed(broken: NodeID?) {
    isDemanding = true
    send()
  }

  func faultsReturn() {
    isDemanding = false
    epoch += 1
    journeys = []
  }

  func stop() { isDemanding = false }

  func hasAnswered(before time: Instant) -> Bool {
    clocks.areFarApart || journeys.allSatisfy { $0.missing.isEmpty || $0.begunAt >= time }
  }

  /// What does not arrive in time is found by ``hasAnswered(before:)``.
  func judge() -> [Violation] { [] }

  // MARK: Journeys

  private func table(_ number: Int) -> Table? {
    world.regions[number].coordinator(0)?.catalog.table(named: GlobalTableCheck.table)
  }

  /// The other regions in which the table is known to be whole.
  private func destinations(of number: Int) -> [Int] {
    let active = table(number)?.replicas.filter { $0.status == .active }.map(\.region) ?? []
    return world.regions.indices.filter { active.contains(SimulatedWorld.name($0)) && table($0) != nil }
  }

  private func send() {
    guard isDemanding else { return }
    value += 1
    for number in world.regions.indices {
      let destinations = destinations(of: number)
      guard !destinations.isEmpty else { continue }
      for place in 0..<Self.keysOfARegion {
        begin(
          Journey(
            from: number, key: "from \(SimulatedWorld.name(number)) \(place)", value: value,
            begunAt: world.regions[0].now, missing: destinations))
      }
    }
    world.regions[0].schedule(after: Self.interval) { [self] in send() }
  }

  private func begin(_ journey: Journey) {
    guard let table = table(journey.from) else { return }
    let write = ItemWrite(
      key: SimulatedTable(id: table.id).row(journey.key),
      action: .put(SimulatedTable.item(journey.key, journey.value, bodyBytes: 0)))
    let epoch = epoch
    world.regions[journey.from].submit(.write(write)) { [self] outcome in
      guard case .written = outcome, epoch == self.epoch else { return }
      journeys.append(journey)
      for number in journey.missing { look(for: journey, in: number) }
    }
  }

  private func look(for journey: Journey, in number: Int) {
    guard let table = table(number), journeys.contains(where: { $0.key == journey.key && $0.value == journey.value })
    else { return }
    let read = Call.get(SimulatedTable(id: table.id).row(journey.key), consistent: true)
    world.regions[number].submit(read) { [self] outcome in
      if case .item(let item) = outcome, let found = try? SimulatedTable.value(of: item), found >= journey.value {
        return arrived(journey, in: number)
      }
      world.regions[number].schedule(after: Self.lookInterval) { [self] in look(for: journey, in: number) }
    }
  }

  private func arrived(_ journey: Journey, in number: Int) {
    guard let place = journeys.firstIndex(where: { $0.key == journey.key && $0.value == journey.value }) else { return }
    journeys[place].missing.removeAll { $0 == number }
    if journeys[place].missing.isEmpty { journeys.remove(at: place) }
  }
}
