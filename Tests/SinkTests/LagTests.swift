import Telemetry
import Testing

@testable import Sink

struct LagTests {
  @Test func aReaderThatFailsAtItsFirstPageHasALagButIsNotReading() {
    var registry: MetricRegistry = MetricRegistry()
    let metrics: SinkMetrics = SinkMetrics(&registry)
    metrics.failed("first")
    #expect(metrics.page.contains("gantry_sink_lag_seconds{shard=\"first\"} "))
    #expect(!metrics.isReading)
    metrics.looked("first", nil, records: 0, isAtEnd: true)
    #expect(metrics.isReading)
  }
}
