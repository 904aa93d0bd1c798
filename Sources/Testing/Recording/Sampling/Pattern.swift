internal import Items

/// Recorded calls, and the one that is replayed in their place. In the file it is a variant of its kind's pattern.
struct Pattern: Sendable {
  let kind: RecordedKind
  let outcome: [String]
  var sample: Sample
  var recorded: Usage
  /// A write costs by the larger of the old and the new item. So one that resizes its item alternates with this.
  let reversal: Access?
  /// The runs that begin with the reversal, if other patterns use the item too.
  var turnedPercent = 0
  /// Unique in a recording.
  var number = 0
  /// Of its kind.
  var name = ""

  var operation: String { kind.operation }

  /// The runs that make as many calls as were recorded.
  var runs: Double { Double(recorded.calls) / (reversal == nil ? 1 : 2) }

  /// - Parameter percentile: of the run, from 0 to 99.
  func steps(of access: Access, at percentile: Int) -> [Access] {
    (percentile < turnedPercent ? [reversal, access] : [access, reversal]).compactMap(\.self)
  }

  var comment: String {
    let (calls, first) = (recorded.calls, sample.accesses[0])
    let rows = first.isRange ? "rows \(first.page.rowCount)" : "items \(sample.accesses.sum(\.count))"
    return "Per call: request \(recorded.requestBytes / calls) B, answer \(recorded.answerBytes / calls) B, "
      + "units \(recorded.unitsPerCall), \(rows)" + outcome.map { "; \($0)" }.joined()
  }
}

extension [Pattern] {
  /// The patterns of each kind, the most frequent kind first.
  var kinds: [[Pattern]] { groups(by: \.kind).sorted { $0.sum(\.recorded.calls) > $1.sum(\.recorded.calls) } }

  /// Some end on their larger item and some on the smaller one, so that readers of a shared item see the mean.
  var balanced: [Pattern] {
    func swing(_ pattern: Pattern) -> Double {
      pattern.reversal == nil ? 0 : Double(pattern.sample.usage.reversalBytes) * pattern.runs
    }
    let mean = Double(sum(\.recorded.itemBytes)) / Double(sum(\.recorded.calls))
    // With half of all runs turned.
    var excess = sum { (Double($0.sample.usage.itemBytes) - mean) * $0.runs + swing($0) / 2 }
    var all = sorted { abs(swing($0)) < abs(swing($1)) }
    for place in all.indices where all[place].reversal != nil {
      let wanted = Swift.min(Swift.max(0.5 + excess / swing(all[place]), 0), 1)
      // A pattern with both orders is written twice, so only the last one gets both.
      let share = place == count - 1 ? wanted : wanted.rounded()
      all[place].turnedPercent = Int(100 * share)
      excess -= (share - 0.5) * swing(all[place])
    }
    return all
  }

  /// Each scan needs a table. So pages that end alike become one mean page, if whole rows can make it.
  var blendingScans: [Pattern] {
    groups { pattern -> [AnyHashable] in
      let scan = pattern.sample.accesses[0]
      return [scan.options, scan.wording, scan.page.continues || scan.page.rowCount == scan.options["Limit"]?.integer]
    }.flatMap { alike in alike.meanScan.map { [$0] } ?? alike }
  }

  private var meanScan: Pattern? {
    var mean = self[0]
    mean.recorded = Usage(sumOf: map(\.recorded))
    let calls = mean.recorded.calls
    let all = flatMap { pattern in pattern.sample.accesses[0].page.rows.map { ($0, $0.count * pattern.recorded.calls) }
    }
    var (page, carried): ([SeenPage.Rows], _) = ([], calls / 2)
    for kind in all.sorted(by: { $0.0.rowBytes > $1.0.rowBytes }).groups(by: \.0.isFilteredOut) {
      var (due, kept) = (0, 0)
      for (var rows, count) in kind {
        (rows.count, carried) = (carried + count).quotientAndRemainder(dividingBy: calls)
        due += count * rows.rowBytes
        kept += rows.count * calls * rows.rowBytes
        if rows.count > 0 { page.append(rows) }
      }
      guard abs(kept - due) * 20 <= due else { return nil }
    }
    mean.sample.accesses[0].page.rows = page
    mean.sample.usage.units = sum { $0.sample.usage.units * $0.runs } / mean.runs
    mean.sample.usage.answerBytes = sum { $0.sample.usage.answerBytes * $0.recorded.calls } / calls
    // Capacity comes in steps of 4 KiB, which a small page would feel.
    return mean.sample.accesses[0].page.bytes >= 28 << 10 ? mean : nil
  }
}
