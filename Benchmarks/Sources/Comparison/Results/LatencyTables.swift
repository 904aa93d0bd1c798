internal import Load
internal import ReportKit

/// The tables of ``Latencies``, in Markdown.
enum LatencyTables {
  static func text(_ rows: [Latencies.Row]) -> String {
    var text: String = """
      | operation | global indexes | peak, ops/s | load | done, ops/s | p50 ms | p99 ms | p99.9 ms | max ms | failed, late or unsent | busy after, s | target for p99 |
      | --- | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --- |

      """
    for row in rows {
      let target: String =
        row.targetMs.map { verdict(p99Ms: row.total.p99OfDueMs, row.total.failures, targetMs: $0) } ?? ""
      let head: [String] = [row.operation, row.hasIndexes ? "2" : "0", Numbers.grouped(row.peak), percent(row.share)]
      text += line(head + figures(row.total) + [Numbers.fixed(row.busySeconds, 1), target])
    }
    return text + kinds(rows)
  }

  /// An operation that failed was not answered within the target, however soon it failed.
  static func verdict(p99Ms: Double, _ failures: Int, targetMs: Double) -> String {
    "\(Numbers.grouped(targetMs)) ms: " + (p99Ms < targetMs && failures == 0 ? "met" : "missed")
  }

  private static func kinds(_ rows: [Latencies.Row]) -> String {
    var text: String = """

      | workload | load | kind | done, ops/s | p50 ms | p99 ms | p99.9 ms | max ms | failed, late or unsent |
      | --- | --: | --- | --: | --: | --: | --: | --: | --: |

      """
    for row in rows {
      for kind in row.kinds where kind.due > 0 {
        text += line([row.operation, percent(row.share), kind.kind] + figures(kind))
      }
    }
    return text
  }

  private static func figures(_ report: OperationReport) -> [String] {
    let times: [Double] = [report.latency.p50Ms, report.latency.p99Ms, report.latency.p999Ms, report.latency.maxMs]
    return [Numbers.grouped(report.perSecond)] + times.map(Numbers.milliseconds) + ["\(report.failures)"]
  }

  private static func percent(_ share: Double) -> String { Numbers.grouped(100 * share) + " %" }

  private static func line(_ cells: [String]) -> String { "| " + cells.joined(separator: " | ") + " |\n" }
}
