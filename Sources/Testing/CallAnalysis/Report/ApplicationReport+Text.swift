internal import Bytes
internal import ReportKit

extension ApplicationReport {
  static let operationHeader: [String] = ["operation", "calls", "failed", "SDK retries", "p50 ms", "p99 ms", "max ms"]
  static let gapHeading = "Not judged (check this data with 'afterwards')"
  static let doubtHeading: String = "Suspicions (not counted: a correct application can send the same calls)"

  /// The part "Your application" for a terminal.
  public var text: String {
    var table: TextTable = TextTable(Self.operationHeader)
    for row in operationRows { table.add(row) }
    var text: String = "Your application: \(headline)\n" + (operations.isEmpty ? "" : table.text)
    for line in errorLines + notes { text += Self.wrapped(line, "") }
    text += Self.paragraphs(findings)
    for (heading, list) in uncounted { text += "\n\(heading)\n" + Self.paragraphs(list) }
    if !gaps.isEmpty { text += "\n\(Self.gapHeading)\n" + gapLines.map { Self.wrapped($0, "  - ") }.joined() }
    return text
  }

  var gapLines: [String] {
    gaps.groups(by: \.reason).map { alike in
      let places = alike.map(\.place).joined(separator: ", ")
      return alike[0].reason.text + (places.isEmpty ? "." : ": \(places).")
    }
  }

  var uncounted: [(heading: String, list: [ApplicationFinding])] {
    [(Self.doubtHeading, doubts), ("Accepted (not counted)", accepted)].filter { !$1.isEmpty }
  }

  var headline: String {
    "\(Self.counted(calls, "call")), \(failedCalls) failed, \(Self.counted(findings.count, "finding"))"
      + (doubts.isEmpty ? "" : ", \(Self.counted(doubts.count, "suspicion"))")
  }

  var operationRows: [[String]] {
    operations.map { row in
      let times: [Double] = [row.latency.p50Ms, row.latency.p99Ms, row.latency.maxMs]
      return [row.operation, "\(row.calls)", "\(row.failed)", "\(row.sdkRetries)"] + times.map { Decimals.fixed($0, 1) }
    }
  }

  var errorLines: [String] {
    func listed(_ counts: [String: Int]) -> String {
      counts.sorted { $0.key < $1.key }.map { "\($0.key) (\($0.value))" }.joined(separator: ", ")
    }
    return operations.filter { !$0.errors.isEmpty }.map { row in
      let reasons = row.cancellations.isEmpty ? "" : "; cancelled for: \(listed(row.cancellations))"
      return "\(row.operation) got: \(listed(row.errors))\(reasons)"
    }
  }

  package static func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }

  static func sentences(_ findings: [ApplicationFinding]) -> [(
    kind: FindingKind, lines: [(String, ItemDiagram?)], advice: String
  )] {
    let kinds = FindingKind.allCases.filter { kind in findings.contains { $0.kind == kind } }
    return kinds.map { kind in
      let lines = findings.filter { $0.kind == kind }.map { (sentence($0), $0.history) }
      let first = kinds.first { $0.advice == kind.advice } ?? kind
      return (kind, lines, first == kind ? kind.advice : "The advice for \(first.rawValue) fits here too.")
    }
  }

  private static func sentence(_ finding: ApplicationFinding) -> String {
    let (from, to): (String, String) = (Decimals.fixed(finding.fromSeconds, 1), Decimals.fixed(finding.toSeconds, 1))
    let time: String = from == to ? "at \(from) s" : "from \(from) to \(to) s"
    let keys: String = finding.keys.isEmpty ? "" : " Keys: " + finding.keys.joined(separator: ", ")
    let names =
      finding.attributes.isEmpty ? "" : " Attributes: \(finding.attributes.joined(separator: ", ").printable)."
    let reason = finding.reason.map { " Reason: \($0.printable)" } ?? ""
    return "\(finding.operation) on \(finding.table), \(counted(finding.count, finding.kind.unit)) \(time): "
      + "\(finding.detail).\(names)\(keys)\(reason)"
  }

  private static func paragraphs(_ findings: [ApplicationFinding]) -> String {
    sentences(findings).map { kind, lines, advice in
      let list: String = lines.map { sentence, history in
        wrapped(sentence, "  - ") + (history?.text ?? "").split(separator: "\n").map { "    \($0)\n" }.joined()
      }.joined()
      return "\n\(kind.title) (\(kind.rawValue))\n\(list)\(wrapped(advice, "  "))  \(kind.link)\n"
    }.joined()
  }

  package static func wrapped(_ text: String, _ prefix: String) -> String {
    var lines: [String] = []
    for word in text.split(separator: " ", omittingEmptySubsequences: false) {
      if let last = lines.last, last.count + word.count < 110 {
        lines[lines.count - 1] += " \(word)"
      } else {
        lines.append((lines.isEmpty ? prefix : String(repeating: " ", count: prefix.count)) + word)
      }
    }
    return lines.joined(separator: "\n") + "\n"
  }
}
