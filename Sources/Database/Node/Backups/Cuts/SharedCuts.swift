import Environment
import Messages
import Raft
import Replicas

/// Keeps cuts in the memory of every replica of the metadata group until they are stored. Without that, the seconds before the
/// death of its leader could not be restored. A cut that gets lost on its way only leaves a hole.
final class SharedCuts: NodeService {
  private struct Kept {
    let archive: ArchiveID
    let cut: TakenCut
    let keptAt: Instant
  }

  private unowned let node: Node
  /// Oldest first.
  private var kept: [Kept] = []

  private static let bytesMax: Int = 8 << 20
  /// Far less than the shortest recovery period, so the objects of a kept cut have not expired.
  private static let ageMax: Span = .seconds(3_600)

  init(_ node: Node) { self.node = node }

  /// - Parameter storedMs: the cuts that begin up to this time are stored.
  func share(_ cut: TakenCut, of archive: ArchiveID, storedMs: UInt64, now: Instant) {
    let shared: ShareCut = ShareCut(
      archive: archive, storedMs: storedMs, fromMs: cut.fromMs, untilMs: cut.untilMs, parts: cut.parts)
    keep(shared, now: now)
    for peer: NodeID in node.replica(.metadata)?.raft.membership.voters.map(\.node) ?? []
    where peer != node.configuration.node {
      node.requests.send(Request(id: RequestNumbers.unheard, shard: .metadata, operation: .feature(shared)), to: peer)
    }
  }

  /// What earlier leaders may not have stored, ascending by time.
  func cuts(of archive: ArchiveID) -> [TakenCut] { kept.filter { $0.archive == archive }.map(\.cut) }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let shared as ShareCut) = request.operation else { return false }
    keep(shared, now: now)
    node.answer(to, .done)
    return true
  }

  func tick(now: Instant) {
    while let oldest: Kept = kept.first, now.since(oldest.keptAt) > Self.ageMax { kept.removeFirst() }
  }

  private func keep(_ shared: ShareCut, now: Instant) {
    // A new leader's clock may be behind.
    kept.removeAll {
      $0.archive == shared.archive && ($0.cut.fromMs <= shared.storedMs || $0.cut.fromMs >= shared.fromMs)
    }
    let cut: TakenCut = TakenCut(fromMs: shared.fromMs, untilMs: shared.untilMs, parts: shared.parts)
    kept.append(Kept(archive: shared.archive, cut: cut, keptAt: now))
    var bytes: Int = kept.reduce(0) { $0 + $1.cut.byteCount }
    while bytes > Self.bytesMax { bytes -= kept.removeFirst().cut.byteCount }
  }
}
