internal import Load
internal import ReportKit

extension VerdictSheet {
  /// - Parameters:
  ///   - about: plain text that says where and how the drill ran.
  ///   - above: HTML before the expectations.
  ///   - below: HTML after the faults.
  func page(about: String, above: String = "", below: [String]) -> String {
    PageFrame.html(
      title: "Drill: \(drill.title)",
      body: """
        <header>
        <h1>\(HTMLText.escaped(drill.title))</h1>
        <p class="verdict \(verdict == .held ? "held" : "missed")">\(verdictSentence)\(causeSentence)</p>
        <p class="run">drill \(HTMLText.escaped(drill.source)), \(HTMLText.escaped(about))</p>
        </header>
        \(above)\(expectationSection)\(faultSection)\(machineSection)\(outputSections)\(below.joined())
        """)
  }

  func chartBands(until end: Double) -> [ChartBand] {
    bands.map { ChartBand(from: $0.fromSeconds, to: $0.toSeconds ?? end, label: $0.text) }
  }

  private var verdictSentence: String {
    switch verdict {
    case .held: "✓ Every expectation held."
    case .missed: "✗ \(rows.count { $0.isHeld == false }) of \(rows.count) expectations were missed."
    case .invalid: "✗ Invalid: \(HTMLText.escaped(invalidity ?? ""))."
    }
  }

  private var causeSentence: String { cause.map { " The cause is \($0.text)." } ?? "" }

  private var machineSection: String {
    let items: [String] = (conditions + attemptLines).map { "<li>\(HTMLText.escaped($0))</li>\n" }
    return items.isEmpty ? "" : "<section><h2>The machine</h2><ul>\n\(items.joined())</ul></section>\n"
  }

  private var expectationSection: String {
    let lines = rows.map { row in
      let (style, word) =
        switch row.isHeld {
        case true?: ("held", "✓ held")
        case false?: ("missed", "✗ missed")
        case nil: ("", "? not measured")
        }
      let label: String = causeOfMiss(row).map { "<div class=\"run\">\($0.text)</div>" } ?? ""
      return "<tr><td class=\"\(style)\">\(word)\(label)</td><td><code>\(HTMLText.escaped(row.expected))</code>"
        + "<div class=\"run\">\(HTMLText.escaped(row.meaning))</div></td>"
        + "<td>\(HTMLText.escaped(row.measured))</td><td>\(HTMLText.escaped(row.evidence))</td></tr>\n"
    }
    return "<section><h2>Expectations</h2><div class=\"wide\"><table>"
      + "<thead><tr><th></th><th>expected</th><th>measured</th><th>evidence</th></tr></thead>\n<tbody>\n"
      + lines.joined() + "</tbody></table></div></section>\n"
  }

  private var outputSections: String {
    rows.filter { !$0.output.isEmpty }.map { row in
      "<section><h2>Output for “\(HTMLText.escaped(row.expected))”</h2>\n"
        + "<pre class=\"output\">\(HTMLText.escaped(row.output))</pre></section>\n"
    }.joined()
  }

  private var faultSection: String {
    guard !bands.isEmpty else { return "" }
    let rows = bands.map { band in
      [
        band.text, Decimals.fixed(band.fromSeconds, 2) + "\u{A0}s",
        band.toSeconds.map { Decimals.fixed($0, 2) + "\u{A0}s" } ?? "not ended",
        band.gap ?? band.use ?? "seen in the cluster",
      ]
    }
    return "<section><h2>Faults</h2>\n" + HTMLText.table(["fault", "from", "to", "proof"], rows, words: 4)
      + "</section>\n"
  }
}
