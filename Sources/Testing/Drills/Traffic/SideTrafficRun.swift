internal import Synchronization

/// All ``SideTraffic`` of one drill.
final class SideTrafficRun: Sendable {
  private let started = Mutex<[(traffic: any SideTraffic, task: Task<Void, Never>)]>([])

  func start(at site: TrafficSite) async throws {
    for kind in site.drill.traffic {
      let traffic = try await kind.init(site)
      started.withLock { $0.append((traffic, Task { await traffic.run() })) }
    }
  }

  /// By the traffic's name.
  func look(_ notes: (String) -> Void) async -> [String: TrafficFinding] {
    var findings: [String: TrafficFinding] = [:]
    await withDiscardingTaskGroup { group in
      for (traffic, task) in started.withLock({ $0 }) {
        group.addTask {
          await traffic.drain()
          task.cancel()
          await task.value
        }
      }
    }
    for (traffic, _) in started.withLock({ $0 }) {
      let name = type(of: traffic).name
      notes("checking the \(name)")
      findings[name] = await traffic.look()
    }
    return findings
  }

  func cancel() { for (_, task) in started.withLock({ $0 }) { task.cancel() } }

  /// The HTTP client must outlive the traffic's last request.
  func awaitEnd() async { for (_, task) in started.withLock({ $0 }) { await task.value } }

  /// Works also if this task is cancelled.
  func remove() async {
    for (traffic, _) in started.withLock({ $0 }) { await Task { await traffic.remove() }.value }
  }
}
