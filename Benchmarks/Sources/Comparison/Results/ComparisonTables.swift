/// The tables of one comparison, in Markdown.
enum ComparisonTables {
  typealias Row = (title: String, measured: [Measurement])

  /// What each system measured.
  static func absolute(_ rows: [Row], systems: [String]) -> String {
    var text = """
      | case | system | ops/s | mean ms | p50 ms | p99 ms | p99.9 ms | max ms | errors | system CPU µs/op | driver CPU µs/op |
      | --- | --- | --: | --: | --: | --: | --: | --: | --: | --: | --: |

      """
    for row in rows {
      for (system, value) in zip(systems, row.measured) {
        let times = [value.meanMs, value.p50Ms, value.p99Ms, value.p999Ms, value.maxMs].map(Numbers.milliseconds)
        text += "| \(row.title) | \(system) | \(perSecond(value)) | " + times.joined(separator: " | ")
        text += " | \(value.errors) | \(Numbers.grouped(value.systemCPUMicroseconds))"
        text += " | \(Numbers.grouped(value.driverCPUMicroseconds)) |\n"
      }
    }
    return text
  }

  /// The first system against each of the others: more operations and less time are better.
  static func ratios(_ rows: [Row], systems: [String]) -> String {
    systems.indices.dropFirst().map { ratios(rows, systems: systems, other: $0) }.joined(separator: "\n")
  }

  /// What each system was asked, and what it promises.
  static func guarantees(_ systems: [any MeasuredSystem]) -> String {
    var text: String = "| operation | system | call and guarantee |\n| --- | --- | --- |\n"
    for verb in Verb.allCases {
      for system in systems { text += "| \(verb.rawValue) | \(system.name) | \(system.guarantee(of: verb)) |\n" }
    }
    return text
  }

  private static func ratios(_ rows: [Row], systems: [String], other: Int) -> String {
    var text = """
      | \(systems[0]) ÷ \(systems[other]) | ops/s | mean | p50 | p99 |
      | --- | --: | --: | --: | --: |

      """
    for row in rows {
      let (ours, theirs) = (row.measured[0], row.measured[other])
      let ratios = [
        ours.perSecond / theirs.perSecond, ours.meanMs / theirs.meanMs, ours.p50Ms / theirs.p50Ms,
        ours.p99Ms / theirs.p99Ms,
      ]
      text += "| \(row.title) | " + ratios.map(Numbers.ratio).joined(separator: " | ") + " |\n"
    }
    return text
  }

  /// What the column of errors counts; empty where there were none.
  static func errors(_ rows: [Row], systems: [String]) -> String {
    var text = ""
    for row in rows {
      for (system, value) in zip(systems, row.measured) {
        if let errors = value.errorText { text += "- Errors of \(system), \(row.title): \(errors).\n" }
      }
    }
    return text.isEmpty ? "" : text + "\n"
  }

  /// Of several rounds also what each of them had.
  private static func perSecond(_ value: Measurement) -> String {
    let mean = Numbers.grouped(value.perSecond)
    return value.rounds.count > 1 ? mean + " (" + value.rounds.map(Numbers.grouped).joined(separator: ", ") + ")" : mean
  }
}
