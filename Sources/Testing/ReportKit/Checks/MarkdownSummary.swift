/// Checks as GitHub's Markdown, for the summary of a job or a comment.
package enum MarkdownSummary {
  package static let opening = "<!-- gantry summary -->\n"

  package static func text(_ suites: [CheckSuite]) -> String { opening + suites.map(section).joined() }

  private static func section(_ suite: CheckSuite) -> String {
    let cause: String = suite.cause.map { " (cause: \(escaped($0)))" } ?? ""
    var text = "\n## \(escaped(suite.verdict.uppercased())): \(escaped(suite.name))\(cause)\n\n"
    text += "| result | check | detail |\n| --- | --- | --- |\n"
    for check in suite.checks {
      let stress = check.outcome == .failed || check.outcome == .unchecked ? "**" : ""
      text += "| \(stress)\(check.outcome.rawValue)\(stress) | \(escaped(check.name)) | \(escaped(check.detail)) |\n"
    }
    for check in suite.checks where !check.output.isEmpty {
      text += "\n### \(escaped(check.name))\n\n\(fenced(check.output))"
    }
    return text
  }

  /// The fence is longer than any row of backticks inside, so the text cannot end it.
  private static func fenced(_ output: String) -> String {
    let text = PrintableText.of(output)
    let longest = text.unicodeScalars.split { $0 != "`" }.map(\.count).max() ?? 0
    let fence = String(repeating: "`", count: max(3, longest + 1))
    return "\(fence)text\n\(text)\(text.hasSuffix("\n") ? "" : "\n")\(fence)\n"
  }

  /// For a heading or a cell.
  private static func escaped(_ text: String) -> String {
    var line = ""
    for scalar in PrintableText.of(text).unicodeScalars {
      if "\\`*_[]<>|&#~$".unicodeScalars.contains(scalar) { line += "\\" }
      line.unicodeScalars.append(scalar == "\n" ? " " : scalar)
    }
    return line
  }
}
