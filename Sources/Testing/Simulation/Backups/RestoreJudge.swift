import Archive
import Environment
import Items
import Messages
import SimulatedDisk

/// Restores from the object store, and compares the items with what the ``WriteChain``s did.
final class RestoreJudge {
  /// For each chain, how many of its changes a state must hold at least and may hold at most.
  typealias Bounds = [ClosedRange<Int>]

  private let cluster: SimulatedCluster
  private let chains: [WriteChain]
  private var random: SeededRandom
  /// When the newest cut begins that a period has offered.
  private var offeredMs: UInt64 = 0
  private(set) var violations: [Violation] = []

  init(_ cluster: SimulatedCluster, chains: [WriteChain], seed: UInt64) {
    self.cluster = cluster
    self.chains = chains
    random = SeededRandom(seed: seed)
  }

  /// Runs `body` on a store without faults. What it throws is a violation.
  func read(_ what: String, _ body: (Archive) throws -> Void) {
    do { try cluster.objectStore.sound { try body(Archive(cluster.objectStore)) } } catch {
      violate("\(what) cannot be read: \(error)")
    }
  }

  @discardableResult
  func check(_ what: String, _ point: RestorePoint, _ bounds: Bounds, in archive: Archive) throws -> WriteChain.State {
    let state: WriteChain.State = try restore(point, archive)
    for (chain, bound) in zip(chains, bounds) {
      guard let length: ClosedRange<Int> = chain.length(of: state.filter { $0.key.hasPrefix(chain.prefix) }) else {
        violate("\(what) has half a transaction, or an effect without its cause")
        continue
      }
      if !length.overlaps(bound) { violate("\(what) has \(length.lowerBound) changes of a client, and not \(bound)") }
    }
    return state
  }

  /// A moment holds what was done before the time that it says it reaches, and nothing from after the time that was asked
  /// for. The changes between two moments lead from one to the other.
  func check(_ period: ArchivePeriod, of id: ArchiveID) {
    // A spoilt read hides the newest list from a new leader.
    if period.isBehind, cluster.objectStore.faultsPerMille == 0, period.latestMs + 2 * Self.slackMs < offeredMs {
      violate("a period has lost its newest cut")
    }
    read("the period") { archive in
      guard let since: UInt64 = try archive.table(id)?.earliestMs else { return violate("a period has no cut") }
      // A gap may have shortened the period since the answer.
      let earliestMs: UInt64 = max(since, period.earliestMs)
      guard earliestMs <= period.latestMs else { return }
      let latest: RestorePoint = try archive.point(of: id, atMs: period.latestMs)
      offeredMs = latest.timeMs
      let bounds: Bounds = chains.map { $0.doneCount(beforeMs: period.latestMs - Self.slackMs)...$0.sentCount }
      let end: WriteChain.State = try check("the latest moment", latest, bounds, in: archive)
      let earlier: ArchivedMoment = try archive.moment(
        of: id, atMs: earliestMs + random.below(period.latestMs - earliestMs + 1))
      let reached: Bounds = chains.map {
        $0.doneCount(
          beforeMs: earlier.reachedMs - Self.slackMs)...$0.sentCount(beforeMs: earlier.askedMs + Self.slackMs)
      }
      var state: WriteChain.State = try check("a moment", earlier.point, reached, in: archive)
      try follow(archive.changes(from: earlier.point, to: latest, windowBytes: windowBytes()), &state)
      if state != end { violate("the changes between two moments do not lead from one to the other") }
    }
  }

  /// Nodes carry each other's clocks forward on their own, which drift.
  private static let slackMs: UInt64 = 2_000

  private func follow(_ changes: ArchivedChanges, _ state: inout WriteChain.State) throws {
    while let change: ArchivedChange = try changes.next() {
      let key: String = Self.key(of: change.new ?? change.old)
      if try state[key] != SimulatedTable.value(of: change.old) { violate("a change has a wrong old image") }
      state[key] = try SimulatedTable.value(of: change.new)
    }
  }

  /// The reader is sometimes replaced, as after a crash.
  private func restore(_ point: RestorePoint, _ archive: Archive) throws -> WriteChain.State {
    var state: WriteChain.State = [:]
    var items: ArchivedItems = archive.items(at: point, windowBytes: windowBytes())
    while let item: EncodedItem = try items.next() {
      if try state.updateValue(SimulatedTable.value(of: item) ?? 0, forKey: Self.key(of: item)) != nil {
        violate("a restore returns an item twice")
      }
      guard random.chance(1, in: 200) else { continue }
      items = archive.items(at: try archive.point(point.token), after: items.position, windowBytes: windowBytes())
    }
    return state
  }

  private func windowBytes() -> Int { [8 << 10, 1 << 20][random.index(2)] }

  static func key(of item: EncodedItem?) -> String {
    guard case .string(let text)? = try? item?.value(named: Array("PK".utf8)) else { return "" }
    return String(decoding: text, as: UTF8.self)
  }

  func violate(_ text: String, _ kind: Violation.Kind = .backups) {
    cluster.trace.note(cluster.now, "VIOLATION", text)
    violations.append(Violation(kind, text))
  }
}
