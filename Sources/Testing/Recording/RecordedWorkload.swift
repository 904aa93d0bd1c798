internal import Expressions
package import Items
internal import ReportKit
internal import TableKit

/// The result of a recording: the file, and a summary of the calls.
package struct RecordedWorkload: Sendable {
  package let yaml: String
  /// What the replay does not reproduce.
  package let warnings: [String]
  private let patterns: [Pattern]
  private let leftOut: Int

  init(_ census: Census, hidesNames: Bool, keepsPrefixes: Bool) {
    let file = WorkloadFile(census, hidesNames: hidesNames, keepsPrefixes: keepsPrefixes)
    var warnings = census.leftOut.sorted { $0.key < $1.key }.map { "Calls are left out because \($0): \($1)." }
    if census.unfinishedBatches > 0 {
      warnings.append("Batches with unprocessed parts are replayed whole: \(census.unfinishedBatches).")
    }
    self.warnings = (warnings + file.warnings + file.patterns.groups(by: \.operation).flatMap(Self.gaps)).withoutRepeats
    patterns = file.patterns
    leftOut = census.leftOut.values.reduce(0, +)
    yaml = file.text(warnings: self.warnings)
  }

  /// Where the patterns of one operation are known to miss the recording.
  private static func gaps(_ patterns: [Pattern]) -> [String] {
    let recorded = Usage(sumOf: patterns.map(\.recorded)).figures()
    let replayed = patterns.map { pattern in
      var figures = pattern.sample.usage.figures(alternates: pattern.reversal != nil)
      for access in pattern.sample.accesses where pattern.reversal == nil {
        // An item shrinks only once.
        guard let before = access.before, let after = access.after else { continue }
        figures[0] -= Double(access.count * max(before.writeUnits - after.writeUnits, 0))
        guard access.options["ReturnValues"]?.text == "ALL_NEW" else { continue }
        // An item keeps the keys of an index that it left.
        let kept = access.table.keys.filter { after[$0.name] == nil }
        figures[2] += Double(
          kept.sum { key in before[key.name].map { key.name.count + $0.length + #","":{"S":""}"#.count } ?? 0 })
      }
      return figures.map { $0 * Double(pattern.recorded.calls) }
    }
    return ["capacity", "request size", "answer size"].enumerated().compactMap { place, figure in
      let percent = recorded[place] > 0 ? Int(100 * replayed.sum { $0[place] } / recorded[place]) : 100
      return abs(percent - 100) < 10 ? nil : "\(patterns[0].operation) replays about \(percent) % of its \(figure)."
    }
  }

  package var calls: Int { patterns.sum(\.recorded.calls) }

  /// Above 1 if some patterns have two steps.
  package var callsPerOperation: Double { (100 * Double(calls) / patterns.sum(\.runs)).rounded() / 100 }

  package var json: JSONValue {
    func entry(_ head: KeyValuePairs<String, JSONValue>, _ patterns: [Pattern]) -> JSONValue {
      let usage = Usage(sumOf: patterns.map(\.recorded))
      return JSONValue.members(head).setting([
        "calls": .integer(usage.calls), "requestBytes": .integer(usage.requestBytes),
        "answerBytes": .integer(usage.answerBytes), "capacityUnits": .decimal(usage.units),
      ])
    }
    return entry([:], patterns).setting([
      "leftOutCalls": .integer(leftOut),
      "operations": .array(patterns.groups(by: \.operation).map { entry(["operation": .text($0[0].operation)], $0) }),
      "patterns": .array(
        patterns.kinds.map { entry(["name": .text($0[0].name), "operation": .text($0[0].operation)], $0) }),
      "warnings": .array(warnings.map { .text($0) }),
    ])
  }

  package var text: String {
    var table = TextTable(["pattern", "calls", "bytes/request", "bytes/answer", "units/call"])
    for kind in patterns.kinds {
      let usage = Usage(sumOf: kind.map(\.recorded))
      let counts = [usage.calls, usage.requestBytes / usage.calls, usage.answerBytes / usage.calls]
      table.add([kind[0].name] + counts.map { "\($0)" } + ["\(usage.unitsPerCall)"])
    }
    return table.text
  }
}
