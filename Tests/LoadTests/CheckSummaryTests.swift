import ReportKit
import Testing

@testable import Load

struct CheckSummaryTests {
  private let suites = [
    CheckSuite(
      name: "<b>", verdict: "missed", seconds: 1,
      checks: [
        .init(name: "a|b\n[c](d)", outcome: .failed, detail: "\"&", output: "\u{1B}[31mred\0\u{FFFF}]]>\r\n````\u{301}")
      ]),
    CheckSuite(name: "next", failure: "no cluster"),
  ]

  @Test func junitHoldsOnlyWhatXMLAllows() {
    let text = JUnitSummary.text(suites)
    #expect(text.contains(#"tests="2" failures="1" errors="1" skipped="0""#))
    #expect(text.contains(#"<failure message="&quot;&amp;">"#) && text.contains("\nred\u{FFFD}\u{FFFD}]]&gt;\n"))
  }

  @Test func textStaysTextInMarkdown() {
    let text = MarkdownSummary.text(suites)
    #expect(text.contains(#"## MISSED: \<b\>"#) && text.contains(#"| a\|b \[c\](d) |"#))
    #expect(text.contains("\n`````text\nred"))
  }
}
