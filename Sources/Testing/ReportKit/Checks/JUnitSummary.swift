/// Checks as JUnit XML.
package enum JUnitSummary {
  package static let opening = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"gantry\""

  package static func text(_ suites: [CheckSuite]) -> String {
    let elements = suites.map { suite in
      "<testsuite name=\"\(escaped(suite.name))\" \(totals([suite]))>\n\(properties(of: suite))"
        + suite.checks.map { element($0, in: suite) }.joined() + "</testsuite>\n"
    }
    return "\(opening) \(totals(suites))>\n\(elements.joined())</testsuites>\n"
  }

  private static func properties(of suite: CheckSuite) -> String {
    suite.cause.map { "<properties><property name=\"cause\" value=\"\(escaped($0))\"/></properties>\n" } ?? ""
  }

  private static func totals(_ suites: [CheckSuite]) -> String {
    let checks = suites.flatMap(\.checks)
    func count(_ outcome: CheckSuite.Outcome) -> Int { checks.count { $0.outcome == outcome } }
    let time = Decimals.fixed(suites.map(\.seconds).reduce(0, +), 3)
    return """
      tests="\(checks.count)" failures="\(count(.failed))" errors="\(count(.unchecked))" \
      skipped="\(count(.skipped))" time="\(time)"
      """
  }

  private static func element(_ check: CheckSuite.Check, in suite: CheckSuite) -> String {
    let tag =
      switch check.outcome {
      case .passed: "system-out"
      case .failed: "failure"
      case .unchecked: "error"
      case .skipped: "skipped"
      }
    let message = check.outcome == .passed ? "" : " message=\"\(escaped(check.detail))\""
    let type: String = check.cause.map { " type=\"\(escaped($0))\"" } ?? ""
    let body = escaped(check.output.isEmpty ? check.detail : "\(check.detail)\n\n\(check.output)")
    return "<testcase classname=\"\(escaped(suite.name))\" name=\"\(escaped(check.name))\">"
      + "<\(tag)\(message)\(type)>\(body)</\(tag)></testcase>\n"
  }

  private static func escaped(_ text: String) -> String { HTMLText.escaped(PrintableText.of(text)) }
}
