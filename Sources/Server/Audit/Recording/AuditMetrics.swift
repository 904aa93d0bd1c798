import Telemetry

struct AuditMetrics: Sendable {
  let entries: Counter
  let syncs: Counter
  let refused: Counter
  let failing: Gauge
  let unanchored: Gauge

  init(_ registry: inout MetricRegistry) {
    entries = registry.counter("gantry_audit_entries_total", help: "Entries written to the audit trail.")
    syncs = registry.counter("gantry_audit_syncs_total", help: "Groups in which they were written.")
    refused = registry.counter(
      "gantry_audit_refused_total", help: "Requests refused because they could not be recorded.")
    failing = registry.gauge("gantry_audit_failing", help: "1 while the audit trail cannot be written.")
    unanchored = registry.gauge("gantry_audit_unanchored_entries", help: "Entries newer than the anchor on the nodes.")
  }
}
