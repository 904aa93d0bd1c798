import Environment
import Items
import Journal
import Messages
import Node
import SimulatedDisk
import Telemetry
import Testing
import Transport

@testable import Runtime

/// What a node shows over HTTP of a state that it comes to by itself.
@Suite struct NodePagesTests {
  /// One that runs alone on virtual time.
  private final class Alone {
    let node: Node
    var now = Instant(nanoseconds: 1_000_000_000)

    init() throws {
      var configuration = NodeConfiguration(
        cluster: "0123456789abcdef0123456789abcdef", node: NodeID(1), nodes: [NodeID(1)], shards: 2, replication: 1,
        dataDirectory: "/data")
      configuration.journal.segmentBytes = 8 << 20
      node = try Node(
        configuration: configuration, disk: SimulatedDisk(), random: SeededRandom(seed: 1), now: now,
        clock: { Instant(nanoseconds: 1_000_000_000) })
    }

    func run(ticks: Int) {
      for _ in 0..<ticks {
        now = now + .milliseconds(20)
        node.tick(now: now, wallTimeMs: 1)
        var jobs = node.takeEffects(now: now).jobs
        while !jobs.isEmpty {
          let job = jobs.removeFirst()
          var failure: (any Error)?
          do { try job.work() } catch { failure = error }
          node.jobFinished(job.id, error: failure, now: now)
          jobs += node.takeEffects(now: now).jobs
        }
      }
    }
  }

  @Test func everyMetricKeepsItsName() throws {
    let alone = try Alone()
    var registry = MetricRegistry()
    let metrics = NodeMetrics(&registry)
    alone.run(ticks: 200)
    metrics.show(alone.node.overview(now: alone.now))
    let state = AdminState(loops: 1)
    state.publish(registry)
    ShardSeries(state).show(alone.node.overview(now: alone.now), of: alone.node)
    let text = String(decoding: state.metricsPage(), as: UTF8.self)
    for name in Self.released { #expect(text.contains("\n# TYPE \(name) "), "\(name)") }
    #expect(text.contains("gantry_replica_healthy{shard=\"1\"} 1\n"))
    #expect(text.contains("gantry_replica_leader{shard=\"metadata\"} 1\n"))
  }

  @Test func theStatusPageTellsOfEachReplica() throws {
    let alone = try Alone()
    alone.run(ticks: 200)
    let metrics = RegionMetrics(region: "r", AdminState(loops: 1))
    let page = try JSONValue(parsing: StatusPage.status(alone.node, name: "n1", now: alone.now, metrics))
    #expect(page["ready"]?.bool == true && page["diskFull"]?.bool == false)
    #expect(page["protocol"]?.integer == Int(TransportLimits.protocolVersion))
    let groups = try #require(page["groups"]?.elements)
    #expect(groups.map { $0["id"]?.integer } == [0, 1, 2])
    #expect(groups.allSatisfy { $0["healthy"]?.bool == true && $0["role"]?.text == "leader" })
    #expect(groups[1]["readsPerSecond"]?.integer == 0 && groups[1]["items"]?.integer == 0)
  }

  private static let released = [
    "gantry_node_requests_total", "gantry_node_answers_total", "gantry_node_turns_total",
    "gantry_node_operations_waiting", "gantry_store_overlay_bytes", "gantry_journal_bytes", "gantry_journal_disk_full",
    "gantry_node_impaired",
    "gantry_snapshots_served_total", "gantry_snapshots_installed_total", "gantry_replicas_lost_total",
    "gantry_replicas_differed_total", "gantry_scrub_rounds_total", "gantry_scrub_ranges_total",
    "gantry_scrub_differences_total", "gantry_index_changes_total", "gantry_region_changes_total",
    "gantry_region_backlog", "gantry_region_refills_total", "gantry_region_traces_forgotten_total",
    "gantry_replica_healthy", "gantry_replica_leader", "gantry_replica_term", "gantry_replica_commit_index",
    "gantry_replica_applied_index", "gantry_replica_staleness_ms", "gantry_replica_follower_reads_total",
    "gantry_index_backlog", "gantry_index_lag_ms", "gantry_stream_bytes",
  ]
}
