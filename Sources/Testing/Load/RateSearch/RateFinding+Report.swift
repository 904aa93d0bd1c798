internal import Items
internal import ReportKit

extension RateFinding {
  private static let columns = ["rate", "p50(ms)", "p99(ms)", "errors", "verdict"]

  private var headline: String {
    rate.map { "The highest rate that holds is \(Decimals.shortest($0, 2)) operations a second." }
      ?? "No rate is confirmed."
  }

  private var byRate: [RateTrial] { trials.sorted { $0.rate < $1.rate } }

  private var rows: [[String]] {
    byRate.map { trial in
      let total = trial.report.total
      let times = [total.latency.p50Ms, total.latency.p99Ms].map { Decimals.fixed($0, 2) }
      return [Decimals.shortest(trial.rate, 2)] + times + ["\(total.failures)", trial.verdict]
    }
  }

  var text: String {
    var table = TextTable(Self.columns, words: [4])
    for row in rows { table.add(row) }
    return table.text + "\n" + ([headline] + sentences).map { $0 + "\n" }.joined()
  }

  func html(beside forecast: ThrottlingForecast?) -> String {
    let paragraphs = (sentences + (forecast?.sentences ?? [])).map { "<p>\(HTMLText.escaped($0))</p>\n" }.joined()
    let table = HTMLText.table(Self.columns, rows, words: Self.columns.count)
    return "<section><h2>\(headline)</h2>\n\(paragraphs)</section>\n\(trials.isEmpty ? "" : chart.html)"
      + "<section><h2>Trials</h2>\n\(table)</section>\n<h2>The \(rate == nil ? "last" : "confirmed") run</h2>\n"
  }

  private var chart: LineChart {
    let lines: [(String, KeyPath<LatencySummary, Double>)] = [("p50", \.p50Ms), ("p99", \.p99Ms), ("max", \.maxMs)]
    let series = lines.enumerated().map { place, line in
      let points = byRate.map { trial in
        let operation = trial.report.operations.first { $0.kind == charted?.kind } ?? trial.report.total
        let time = (operation.successLatency ?? operation.latency)[keyPath: line.1]
        return LineChart.Point(
          x: trial.rate, y: time > 0 ? time : nil, place: "\(Decimals.shortest(trial.rate, 2)) a second",
          value: "\(Decimals.shortest(time, 3)) ms")
      }
      return LineChart.Series(name: line.0, colour: place + 1, points: points)
    }
    let times = series.flatMap(\.points).map(\.y) + [charted?.limit]
    return LineChart(
      title: "Latency over rate" + (charted?.kind.map { ": \($0)" } ?? ""),
      caption: "Milliseconds of successful operations, on a logarithmic scale, over operations a second."
        + (charted.map { " The dashed line is \($0.text)." } ?? ""),
      xAxis: .fromZero(to: byRate.last?.rate ?? 1), yAxis: .logarithmic(times.compactMap(\.self)), series: series,
      mark: charted?.limit)
  }

  var json: JSONValue {
    .members([
      "ratePerSecond": .decimal(rate), "limit": .text(limit.rawValue), "pattern": .text(bottleneck?.pattern),
      "cause": .text(cause?.rawValue),
      "hotKey": bottleneck?.hotKey.map(Self.json) ?? .null, "notes": .array(sentences.map { JSONValue.text($0) }),
      "trials": .array(trials.map(Self.json)),
    ])
  }

  private static func json(_ key: Bottleneck.HotKey) -> JSONValue {
    .members([
      "table": .text(key.table), "index": .text(key.index), "key": .text(key.key), "share": .decimal(key.share),
      "shareOfSlow": .decimal(key.shareOfSlow),
    ])
  }

  private static func json(_ trial: RateTrial) -> JSONValue {
    let total = trial.report.total
    return .members([
      "ratePerSecond": .decimal(trial.rate), "isConfirmation": .bool(trial.attempt.isConfirmation),
      "isHeld": .bool(trial.isHeld), "reasons": .array(trial.reasons.map { JSONValue.text($0) }),
      "p50Ms": .decimal(total.latency.p50Ms), "p99Ms": .decimal(total.latency.p99Ms),
      "errors": .integer(total.failures),
    ])
  }
}
