internal import Bytes
internal import ReportKit

extension RunComparison {
  static let header = ["kind", "metric", "A", "B", "change", "judged"]

  /// For people: warnings, a table, what its last column means, and the outcome.
  public var text: String {
    var text = "A: \(names.before)\nB: \(names.after)\n"
    for warning in warnings { text += "warning: \(warning.printable)\n" }
    var table = TextTable(Self.header, words: [0, 1, 5])
    for row in rows { table.add(row) }
    return text + "\n" + table.text + "\n" + explanation + "\n\n" + headline + "\n"
  }

  var rows: [[String]] { differences.map(\.cells) }

  var headline: String {
    switch outcome {
    case .worse: "WORSE: " + list(differences.filter(\.isWorse))
    case .better: "BETTER: " + list(differences.filter(\.counts))
    case .same: "SAME: no change is proven and beyond the tolerance." + unproven
    case .cannotTell: "CANNOT TELL: \(doubt ?? "")."
    }
  }

  /// A short spell may be the machine's, but it should not go unseen.
  private var unproven: String {
    let p99 = differences.last { $0.metric == .p99 }
    guard let p99, p99.isLarge, p99.isBetter == false else { return "" }
    return " A short spell has raised the p99 to \(p99.metric.shown(p99.after)); repeat the runs to see if it returns."
  }

  /// Those of all kinds together stand for those of single ones.
  private func list(_ changes: [MetricChange]) -> String {
    let overall = changes.filter { $0.kind == differences.last?.kind }
    return (overall.isEmpty ? changes : overall).prefix(4).map {
      "\($0.metric.rawValue) of \($0.kind.printable) went from \($0.metric.shown($0.before)) to \($0.metric.shown($0.after))"
    }.joined(separator: "; ") + "."
  }

  var explanation: String {
    let percents = [ComparedMetric.p50, .p99].map { Decimals.percent(tolerance.factor(of: $0) - 1) }
    return """
      Noise is the variation between the seconds of one run. Errors count even if they are brief, and so do stalls from \(Decimals.shortest(tolerance.stallMs, 1)) ms on.
      The tolerance is \(percents[0]), and \(percents[1]) from p99 on. It covers the variation between runs.
      """
  }
}

extension MetricChange {
  fileprivate var cells: [String] {
    [kind.printable, metric.rawValue, metric.shown(before), metric.shown(after), change, judgement]
  }

  private var change: String {
    if before == after { return "none" }
    return before == 0 ? "from zero" : Decimals.change(after / before)
  }

  private var judgement: String {
    guard verdict == .moreThanNoise, let isBetter else { return verdict.rawValue }
    guard counts else { return "\(verdict.rawValue), but tolerated" }
    return "\(verdict.rawValue), \(isBetter ? "better" : "worse")" + (isOfStall ? " (a stall)" : "")
  }
}
