internal import ReportKit

extension RunComparison {
  /// One page that needs nothing else, with both runs in each chart.
  public var html: String {
    let notes = warnings.map { "<p class=\"caution\">\(HTMLText.escaped($0))</p>\n" }.joined()
    let charts = [ComparedMetric.p99, .p50, .throughput, .errors].map(chart) + [percentiles]
    let style = outcome == .worse ? "missed" : outcome == .cannotTell ? "" : "held"
    return PageFrame.html(
      title: "Two loads compared",
      body: """
        <header>
        <h1>Two loads compared</h1>
        <p class="verdict \(style)">\(HTMLText.escaped(headline))</p>
        <p class="run">A: \(HTMLText.escaped(names.before)), \(HTMLText.escaped(runs.before.settings.runLine))</p>
        <p class="run">B: \(HTMLText.escaped(names.after)), \(HTMLText.escaped(runs.after.settings.runLine))</p>
        \(notes)</header>
        \(charts.map(\.html).joined())<section><h2>Figures</h2>
        \(HTMLText.table(Self.header, rows, words: Self.header.count))\
        <p class="run">\(HTMLText.escaped(explanation))</p></section>

        """)
  }

  private var labelled: [(name: String, colour: Int, report: RunReport)] {
    [("A", 1, runs.before), ("B", 2, runs.after)]
  }

  private func chart(_ metric: ComparedMetric) -> LineChart {
    let series = labelled.map { LineChart.Series(name: $0.name, colour: $0.colour, points: points(metric, $0.report)) }
    let all = series.flatMap(\.points)
    let values = all.compactMap(\.y)
    let isTime = metric == .p50 || metric == .p99
    let unit = isTime ? "Milliseconds, on a logarithmic scale" : metric == .errors ? "Per cent" : "Operations"
    return LineChart(
      title: "\(metric.rawValue) over time", caption: "\(unit), in each second. A gap is a second without answers.",
      xAxis: .seconds(from: 0, to: all.map(\.x).max() ?? 0),
      yAxis: isTime ? .logarithmic(values) : .fromZero(to: max(values.max() ?? 0, 1)), series: series, height: 200)
  }

  /// Of seconds that are taken together, the worst is shown.
  private func points(_ metric: ComparedMetric, _ report: RunReport) -> [LineChart.Point] {
    let seconds = report.seconds.filter { !$0.isWarmUp && ($0.lengthSeconds >= 0.5 || metric != .throughput) }
    let step = seconds.count / LineChart.pointsMax + 1
    return stride(from: 0, to: seconds.count, by: step).map { start in
      let values = seconds[start...].prefix(step).compactMap {
        metric.value(of: $0.total, lengthSeconds: $0.lengthSeconds)
      }
      let worst = metric.isBetterWhenHigher ? values.min() : values.max()
      let at = seconds[start].atSeconds
      return LineChart.Point(
        x: at, y: worst, place: Decimals.shortest(at, 1) + " s", value: worst.map(metric.shown) ?? "")
    }
  }

  private var percentiles: LineChart {
    let curves = labelled.map { ReportCharts.curve($0.name, colour: $0.colour, $0.report.total.latency) }
    return LineChart(
      title: "Latency by percentile", caption: "Milliseconds, on a logarithmic scale.",
      xAxis: .shares(of: max(runs.before.total.count, runs.after.total.count)),
      yAxis: .logarithmic(curves.flatMap { $0.points.compactMap(\.y) }), series: curves)
  }
}
