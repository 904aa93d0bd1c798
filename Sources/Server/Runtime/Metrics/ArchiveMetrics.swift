import Environment
import Node
import Telemetry

/// Shows a node's ``ArchiveCounts``.
struct ArchiveMetrics {
  private let totals: [(shown: ObservedTotal, read: (ArchiveCounts) -> UInt64)]
  private let backlog: Gauge
  private let lag: Gauge

  init(_ registry: inout MetricRegistry) {
    totals = Self.totals.map { (registry.observedTotal($0.name, help: $0.help), $0.read) }
    backlog = registry.gauge(
      "gantry_archive_backlog_bytes", help: "Changes not yet archived, in the shards that this node leads.")
    lag = registry.gauge(
      "gantry_archive_lag_seconds", help: "Age of the oldest change, full copy or cut that waits for the archive.")
  }

  func show(_ counts: ArchiveCounts, _ lags: [ArchiveLag]) {
    lag.set(Int64((lags.map(\.ageMs).max() ?? 0) / 1_000))
    for (shown, read) in totals { shown.show(read(counts)) }
    backlog.set(Int64(clamping: counts.backlogBytes))
  }

  private static let totals: [(name: String, help: String, read: @Sendable (ArchiveCounts) -> UInt64)] = [
    ("gantry_archive_writes_total", "Writes to the archive that were stored and read back.", { $0.objectsWritten }),
    (
      "gantry_archive_write_failures_total", "Writes to the archive that failed. Each is repeated.",
      { $0.writeFailures }
    ),
    ("gantry_archive_cuts_total", "Consistent cuts across all shards that this node has made.", { $0.cuts }),
    (
      "gantry_archive_void_cuts_total", "Cuts that failed because a shard's leader was too slow or changed.",
      { $0.voidCuts }
    ),
    ("gantry_archive_gaps_total", "Times that a shard gave up changes that the archive had not taken.", { $0.gaps }),
    (
      "gantry_archive_pause_microseconds_total",
      "Time for which cuts held back writes, summed over this node's led shards.",
      { $0.paused.nanoseconds / 1_000 }
    ),
  ]
}
