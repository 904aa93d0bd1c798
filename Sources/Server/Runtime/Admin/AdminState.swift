internal import HTTPServer
import Synchronization
package import Telemetry

/// What the admin port asks of a process from other threads than its loops.
package final class AdminState: Sendable {
  private let readyLoops = Atomic<Int>(0)
  private let loops: Int
  private let registry = Mutex(MetricRegistry())
  private let shards = Mutex(MetricRegistry())
  private let regions = Mutex(MetricRegistry())
  /// The names of the nodes behind cuts, by the owner of the links.
  private let cuts = Mutex<[ObjectIdentifier: [String]]>([:])

  package init(loops: Int) { self.loops = loops }

  package var isReady: Bool { readyLoops.load(ordering: .relaxed) == loops }

  /// To be called by a loop when its own state changes.
  func loopBecame(ready: Bool) { readyLoops.add(ready ? 1 : -1, ordering: .relaxed) }

  /// Called once, when every metric is declared.
  package func publish(_ registry: MetricRegistry) { self.registry.withLock { $0 = registry } }

  /// Called whenever there is another pair of table and region.
  func publish(regions: MetricRegistry) { self.regions.withLock { $0 = regions } }

  func publish(shards: MetricRegistry) { self.shards.withLock { $0 = shards } }

  func publish(nodesBehindCuts names: [String], of owner: ObjectIdentifier) { cuts.withLock { $0[owner] = names } }

  /// Each line continues a sentence that begins with the process's name. The status takes every line for a detour.
  var warningsRoute: AdminServer.Route {
    AdminServer.Route(.get, "/warnings") { [self] _, completion in
      let names = Set(cuts.withLock { $0 }.values.joined()).sorted()
      let lines = names.map { "reaches \($0) only through another node (check the network between them)\n" }
      completion(.text(lines.joined()))
    }
  }

  package func metricsPage() -> [UInt8] {
    [registry.withLock { $0 }, shards.withLock { $0 }, regions.withLock { $0 }].flatMap { PrometheusText.render($0) }
  }
}

/// A loop's own share of ``AdminState/isReady``. Confined to the loop.
package struct LoopReadiness {
  let state: AdminState
  private var isReady = false

  package init(_ state: AdminState) { self.state = state }

  mutating func update(_ ready: Bool) {
    guard ready != isReady else { return }
    isReady = ready
    state.loopBecame(ready: ready)
  }
}
