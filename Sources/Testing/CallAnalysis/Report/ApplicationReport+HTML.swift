internal import ReportKit

extension ApplicationReport {
  /// The part "Your application" as one `section` of a drill's page.
  public var html: String {
    var body: String = "<p>\(headline).</p>\n" + Self.lists(findings, style: "missed")
    for (heading, list) in uncounted {
      body += "<p class=\"caution\">\(heading)</p>\n" + Self.lists(list, style: "run")
    }
    if !gaps.isEmpty {
      let lines = gapLines.map { "<li>\(HTMLText.escaped($0))</li>" }.joined()
      body += "<p class=\"caution\">\(Self.gapHeading)</p>\n<ul>\(lines)</ul>\n"
    }
    if !operations.isEmpty { body += HTMLText.table(Self.operationHeader, operationRows) }
    for line in errorLines + notes { body += "<p class=\"run\">\(HTMLText.escaped(line))</p>\n" }
    return "<section><h2>Your application</h2>\n\(body)</section>\n"
  }

  private static func lists(_ findings: [ApplicationFinding], style: String) -> String {
    sentences(findings).map { kind, lines, advice in
      """
      <h3 class="\(style)">\(kind.title) (\(kind.rawValue))</h3>
      <ul>\(lines.map { "<li>\(HTMLText.escaped($0))\($1?.html ?? "")</li>" }.joined())</ul>
      <p>\(HTMLText.escaped(advice)) <a href="\(kind.link)" rel="noreferrer">Developer Guide</a></p>

      """
    }.joined()
  }
}
