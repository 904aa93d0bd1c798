import Telemetry
import Testing

@testable import Dates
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

  @Test func aFullPageOfFewLargeRecordsShowsTheirAge() throws {
    var registry: MetricRegistry = MetricRegistry()
    let metrics: SinkMetrics = SinkMetrics(&registry)
    for (shard, bytes) in [("full", 900_000), ("short", 900)] {
      metrics.looked(shard, Timestamp(microseconds: 0), records: 3, bytes: bytes, isAtEnd: false)
    }
    let year: Double = 365 * 86_400
    #expect(try #require(metrics.lag("full")) > year)
    #expect(try #require(metrics.lag("short")) < year)
  }
}
