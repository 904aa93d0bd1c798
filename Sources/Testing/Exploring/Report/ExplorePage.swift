internal import CallAnalysis
internal import ReportKit

/// A report for people, as text or as HTML. Findings come first.
package struct ExplorePage {
  private let report: ExploreReport

  package init(_ report: ExploreReport) { self.report = report }

  private var wording: TestWording { TestWording(isTest: report.plan.worker != nil) }

  var headline: String {
    let count = ApplicationReport.counted
    if let invalidity = report.invalidity, report.proven.isEmpty {
      return wording.of("Nothing is proven: \(invalidity).")
    }
    let doubts = report.doubts.isEmpty ? "" : " and \(count(report.doubts.count, "suspicion"))"
    let tried = report.cases.count(where: \.result.wasTried)
    func cases(_ result: CaseResult, _ text: String) -> String? {
      let number = report.cases.count { $0.result == result }
      return number == 0 ? nil : "\(count(number, "case")) \(text)."
    }
    let sentences: [String?] = [
      report.shortfall.map { "Incomplete: \($0)." },
      "\(count(report.proven.count, "finding"))\(doubts).",
      "Tried \(tried) of \(count(report.cases.count, "case")) in \(Decimals.fixed(report.seconds, 0)) s.",
      report.omittedSimilar > 0 ? "Left out \(count(report.omittedSimilar, "failure")) at similar calls." : nil,
      report.omittedKinds.isEmpty ? nil : "Switched off \(count(report.omittedKinds.count, "kind")) of failure.",
      cases(.notReached, "did not happen"), cases(.notJudged, "could not be judged"),
      cases(.refused, "ended with the usual refusal of a second run"),
      report.obstacle.map { "It ended early: \($0)." },
    ]
    return wording.of(sentences.compactMap { $0 }.joined(separator: " "))
  }

  private var sections: [(title: String, findings: [ExploreFinding])] {
    [
      ("Findings", report.proven), ("Suspicions (not counted: a correct application can do the same)", report.doubts),
      ("Accepted", report.accepted),
    ].filter { !$1.isEmpty }
  }

  private func title(_ finding: ExploreFinding) -> String {
    let place = finding.table.isEmpty ? "" : ", \(finding.isOfMock ? "service" : "table") \(finding.table)"
    return "\(finding.text.title) (\(finding.kind.rawValue)\(place))"
  }

  func sentences(_ finding: ExploreFinding) -> [String] {
    var lines = [wording.of("\(finding.failures.story) \(finding.detail)")]
    if let expression = finding.expression { lines.append("Call: \(finding.operation) \(expression)") }
    if let source = finding.source { lines.append("Source: \(source)") }
    lines += finding.keys.map { "Key: \($0)" }
    lines += finding.values.map { "Value of \($0.name): expected \($0.expected), found \($0.found)" }
    let others = report.cases(showing: finding).dropFirst()
    if let first = others.first {
      lines.append("Also at: \(first)\(others.count > 1 ? ", and \(others.count - 1) more" : "")")
    }
    if let reason = finding.reason { lines.append("Accepted: \(reason)") }
    return lines
  }

  /// A row for each group of calls, and a column for each failure that fits any. The first row is the header.
  private var coverage: [[String]] {
    let singles = report.cases.filter { $0.failures.steps.count == 1 }
    let kinds = FailureKind.allCases.filter { kind in singles.contains { $0.failures.has(kind) } }
    guard !kinds.isEmpty, report.plan.replay == nil else { return [] }
    let rows = report.groups.compactMap { group -> [String]? in
      let own = singles.filter { $0.failures.work == group.work && group.calls.contains($0.failures.steps[0].call) }
      guard group.count > 0 || !own.isEmpty else { return nil }
      let cells = kinds.map { kind in
        let results = own.filter { $0.failures.has(kind) }.map(\.result)
        let worst = [.found, .notJudged, .notReached, .doubt, .accepted, .refused, .held, .noEffect, .notTried].first(
          where: results.contains)
        return worst == .found ? "FOUND" : worst?.text ?? "-"
      }
      let more = group.count > 1 ? " +\(group.count - 1)" : ""
      let work = group.work == WorkChoice() ? "" : "\(FailureCase(work: group.work)) "
      return ["\(work)\(group.calls[0])\(more)", group.tables.joined(separator: ", ")] + cells
    }
    return [["calls", "table"] + kinds.map(\.rawValue)] + rows
  }

  package var text: String {
    var text = "\(report.verdict.uppercased())  \(headline)\n\(report.obstacleOutput)"
    for (title, findings) in sections { text += "\n\(title)\n" + findings.map { "\n" + self.text($0) }.joined() }
    let rows = coverage
    if let header = rows.first {
      var table = TextTable(header, words: Set(header.indices))
      for row in rows.dropFirst() { table.add(row) }
      text += "\n" + table.text
    }
    return text + report.notes.map { ApplicationReport.wrapped(wording.of($0), "") }.joined()
  }

  func text(_ finding: ExploreFinding) -> String {
    var text = "\(title(finding))\n" + sentences(finding).map { ApplicationReport.wrapped($0, "  ") }.joined()
    if finding.counts || report.plan.replay != nil {
      text +=
        (finding.history.map { "\n\($0.text)\n" } ?? "")
        + ApplicationReport.wrapped(wording.of(finding.text.advice), "  ")
    }
    if report.plan.replay != nil || finding.kind == .checkFailed || finding.kind == .crashed && wording.isTest {
      text += wording.of(output: finding.output).split(separator: "\n").map { "  | \($0)\n" }.joined()
    }
    if finding.counts {
      text +=
        "  To live with it, give \(wording.of("--accept")) a file with:\n    accept:\n    \(finding.acceptEntry)\n"
    }
    return text + "  Replay: \(report.replay(finding))\n"
  }

  package var html: String {
    let safe = HTMLText.escaped
    var body = """
      <header><h1>Exploring \(safe(report.plan.command.joined(separator: " ")))</h1>
      <p class="verdict \(report.hasHeld ? "held" : "missed")">\(report.hasHeld ? "✓" : "✗") \(safe(headline))</p></header>
      \(report.obstacleOutput.isEmpty ? "" : block(report.obstacleOutput))

      """
    for (title, findings) in sections {
      body += "<section><h2>\(title)</h2>\n\(findings.map(html).joined())</section>\n"
    }
    let rows = coverage
    let cases = report.cases.map { ["\($0.failures)", $0.result.text] }
    body += """
      <section><h2>What was tried</h2>
      \(rows.first.map { HTMLText.table($0, Array(rows.dropFirst()), words: $0.count) } ?? "")
      \(report.notes.map { "<p class=\"run\">\(safe(wording.of($0)))</p>" }.joined())
      <details><summary>All cases</summary>\(HTMLText.table(["case", "result"], cases, words: 2))</details></section>

      """
    return PageFrame.html(title: "Exploring \(report.plan.command[0])", body: body)
  }

  private func html(_ finding: ExploreFinding) -> String {
    let summary = wording.of("The entry for --accept")
    let accept = "<details><summary>\(summary)</summary>\(block("accept:\n\(finding.acceptEntry)"))</details>"
    return """
      <h3\(finding.counts ? " class=\"missed\"" : "")>\(HTMLText.escaped(title(finding)))</h3>
      \(sentences(finding).map { "<p style=\"overflow-wrap: anywhere\">\(HTMLText.escaped($0))</p>" }.joined())
      \(finding.history?.html ?? "")
      <p>\(HTMLText.escaped(wording.of(finding.text.advice))) <a href="\(finding.kind.link)" rel="noreferrer">Developer Guide</a></p>
      \(block(report.replay(finding)))
      <details><summary>The command's output</summary>\(block(wording.of(output: finding.output)))</details>
      \(finding.reason == nil ? accept : "")

      """
  }

  private func block(_ text: String) -> String {
    "<pre style=\"white-space: pre-wrap; overflow-wrap: anywhere\">\(HTMLText.escaped(text))</pre>"
  }
}
