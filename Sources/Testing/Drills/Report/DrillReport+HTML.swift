internal import Load
internal import ReportKit

extension DrillReport {
  /// One page that needs nothing else: the verdict with its evidence, then latency, throughput and errors over time
  /// behind which the faults are drawn.
  public var html: String {
    // The load's clock and the timeline's begin within milliseconds of each other.
    let charts: String = ReportCharts(load, bands: sheet.chartBands(until: load.elapsedMs / 1_000)).html
    return sheet.page(
      about: "\(placeText), begun \(load.startedAt)", above: load.tiles,
      below: [
        charts, load.tail?.html ?? "", load.kindSection, availabilitySection, load.errorSection, load.cost?.html ?? "",
      ])
  }

  private var placeText: String {
    topology.map { "topology \($0)" } ?? "at \(load.settings.endpoints.joined(separator: ", "))"
  }

  /// How much of what was due was answered well: what came late, or was never sent because answers stayed out, was not.
  private var availabilitySection: String {
    let rows =
      load.operations.map { availability(of: $0, unsent: $0.unsent) }
      + [availability(of: load.total, unsent: load.missed)]
    let limit = Decimals.shortest(load.settings.answerWithinMs / 1_000, 3) + " s"
    return "<section><h2>Availability</h2>\n"
      + HTMLText.table(
        ["operation", "due", "failed after retries", "later than \(limit)", "never sent", "answered well"], rows)
      + "</section>\n"
  }

  private func availability(of operation: OperationReport, unsent: Int) -> [String] {
    let well = operation.answeredWell ?? operation.count - operation.errors
    let due = operation.count + unsent
    return [
      operation.kind, "\(due)", "\(operation.errors)", "\(operation.count - operation.errors - well)", "\(unsent)",
      Decimals.fixed(due > 0 ? Double(well) / Double(due) * 100 : 0, 3) + " %",
    ]
  }
}
