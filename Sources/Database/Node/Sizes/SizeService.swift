import Environment
import Replicas
import Store

/// Counts what the node's replicas hold, on a thread (``SizeKeeper``).
final class SizeService: NodeService {
  private unowned let node: Node
  var keeper = SizeKeeper()

  init(_ node: Node) { self.node = node }

  func tick(now: Instant) {
    if let group = keeper.counted { node.replica(group)?.keepActive() }
    guard let slice = keeper.next(node.active, of: node.replicas.count, now: now) else { return }
    do {
      guard let view = try node.replica(slice.group)?.store.view() else { return keeper.read(nil, now: now) }
      let job = CountJob(view, from: slice.lower, rowsMax: slice.rowsMax)
      node.run(on: .background, storeOf: slice.group, job.run) { [unowned self] error, now in
        job.close()
        keeper.read(job.slice, now: now)
        node.losses.lose(slice.group, ifDamagedBy: error, now: now)
      }
    } catch {
      keeper.read(nil, now: now)
      node.losses.lose(slice.group, ifDamagedBy: error, now: now)
    }
  }
}
