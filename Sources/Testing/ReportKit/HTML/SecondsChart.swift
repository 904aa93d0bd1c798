/// A chart of values over the seconds of a run, on a linear scale from zero.
package enum SecondsChart {
  /// - Parameter series: each has one value for each second, from the first.
  package static func html(
    title: String, caption: String, series: [(name: String, values: [Double])], bands: [ChartBand]
  ) -> String {
    let seconds: Int = series.map { $0.values.count }.max() ?? 0
    let step: Int = max(1, (seconds + LineChart.pointsMax - 1) / LineChart.pointsMax)
    let highest: Double = series.flatMap { $0.values }.max() ?? 0
    let lines: [LineChart.Series] = series.enumerated().map { index, line in
      LineChart.Series(name: line.name, colour: min(index + 1, 7), points: points(line.values, step: step))
    }
    return LineChart(
      title: title, caption: caption + (step > 1 ? " A point is the highest of \(step) seconds." : ""),
      xAxis: .seconds(from: 0, to: Double(seconds)), yAxis: .fromZero(to: highest > 0 ? highest : 1), series: lines,
      height: 200, bands: bands
    ).html
  }

  private static func points(_ values: [Double], step: Int) -> [LineChart.Point] {
    stride(from: 0, to: values.count, by: step).map { start in
      let end: Int = min(start + step, values.count)
      let value: Double = values[start..<end].max() ?? 0
      return LineChart.Point(
        x: Double(start + end) / 2, y: value, place: "\(start) to \(end) s", value: Decimals.shortest(value, 3))
    }
  }
}
