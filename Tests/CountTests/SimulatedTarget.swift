import Catalog
import Coordinator
import Environment
import Items
import Messages
import NIOCore
import NIOEmbedded
import Node
import SimulatedDisk
import Simulation
import Telemetry
import Testing

@testable import DataAPI
@testable import HTTPServer
@testable import Runtime

/// The coordinator of a simulated cluster that has the table `orders`.
final class SimulatedTarget: CallTarget {
  let cluster: SimulatedCluster
  let foundings = 0
  let isReady = true

  init() throws {
    var options = SimulationOptions(seed: 1)
    options.shards = 4
    options.networkDelayMax = .microseconds(200)
    options.jobDelayMax = .microseconds(500)
    // No store is flushed during the count.
    options.overlayBytesMax = 64 << 20
    options.appendedBytesMax = 1 << 20
    options.idleFlushDelay = .seconds(60)
    cluster = SimulatedCluster(options: options)
    let names = ["PK", "one", "two"]
    let keys = names.map { KeyAttribute(name: Array($0.utf8), type: .string) }
    let indexes = [1, 2].map {
      IndexDefinition(name: names[$0], kind: .global, key: IndexKeySchema(partition: keys[$0]), projection: .all)
    }
    let definition = TableDefinition(
      name: "orders", key: KeySchema(partition: keys[0]), attributes: keys, indexes: indexes, stream: .newAndOldImages)
    cluster.submit(.createTable(definition, createdAtMs: 1_700_000_000_000, uniqueID: Array(0..<16))) { _ in }
    cluster.run(for: .seconds(5))
    try #require(catalog.table(named: "orders")?.status == .active)
  }

  var catalog: Catalog { cluster.coordinator(0)?.catalog ?? Catalog() }

  func submit(_ call: Call, _ completion: @escaping (CallOutcome) -> Void) { cluster.submit(call, completion) }

  var counts: (entries: Int, frames: Int, syncs: Int) {
    let entries = cluster.node(NodeID(1))?.status.reduce(0) { $0 + Int($1.logIndex) } ?? 0
    return (entries, cluster.delivered, cluster.nodeIDs.reduce(0) { $0 + cluster.disk($1).counters.syncs })
  }

  /// HTTP connections to the API in front of this coordinator.
  func connect(clients count: Int) throws -> [EmbeddedChannel] {
    var registry = MetricRegistry()
    let service = Service(
      target: self, controlPlane: ControlDispatcher(), clock: StoppedClock(), region: "eu-central-1",
      metrics: EdgeMetrics(in: &registry)
    ) { $0() }
    let dispatcher = Dispatcher(service: service, requestID: { [] })
    let load = ServerLoad()
    let metrics = HTTPMetrics(server: "test", load: load, in: &registry)
    return try (0..<count).map { _ in
      let channel = EmbeddedChannel()
      let loop = HTTPLoop(
        eventLoop: channel.eventLoop, clock: StoppedClock(), limits: HTTPLimits(), hosts: HostPolicy(),
        cors: CORSPolicy(), load: load, metrics: metrics, seed: 7)
      try HTTPServer.configure(channel, HTTPServer.Lane(loop: loop, responder: dispatcher), HTTPLimits(), hasTLS: false)
      channel.pipeline.fireChannelActive()
      return channel
    }
  }
}

private struct StoppedClock: Clock {
  let now = Instant(nanoseconds: 1_000_000_000)
  let wallTimeMs: WallTimeMs = 1_700_000_000_000
}
