import ReportCodes
import Testing

@testable import Senders

struct ReportCodeTests {
  private let table: CodeTable

  init() throws { table = try CodeTable() }

  @Test(arguments: ["\n", "\r\n"]) func sentencesGiveTheirMentionsAndSpans(lineEnd: String) throws {
    for rule in try RuleCase.all(in: "mentions") {
      let text = rule.text(lineEnd: lineEnd)
      let found = mentions(in: text)
      let summaries = found.map(summary).joined(separator: "; ")
      #expect(summaries == rule.expected, "\(rule.given)")
      for mention in found {
        let spanned = Array(text.unicodeScalars)[mention.span]
        #expect(spanned.elementsEqual(mention.text.unicodeScalars), "\(rule.given)")
      }
    }
  }

  @Test(arguments: ["\n", "\r\n"]) func aWholeReportGivesOnlyItsPresentFindings(lineEnd: String) throws {
    for rule in try RuleCase.all(in: "reports") {
      let parts = rule.text(lineEnd: lineEnd).split(separator: "@").map(String.init)
      let judgement = table.judge(parts[parts.count - 1], procedure: parts.dropLast().first)
      let present = judgement.mentions.filter {
        $0.concept.kind == .finding && $0.certainty == .present && !$0.isHistorical && !$0.isOtherPerson
          && !$0.isOverruled
      }
      var seen = Set<String>()
      var found = present.map(summary).filter { seen.insert($0).inserted }
      if let flag = judgement.flag { found.append("[\(flag.rawValue)]") }
      #expect(found.joined(separator: "; ") == rule.expected, "\(rule.given)")
    }
  }

  @Test func aTextWithTooManyMentionsIsNotJudged() {
    let judgement = table.judge(String(repeating: "Emphysema. ", count: ReportJudgement.mentionsMax + 1))
    #expect(judgement.flag == .tooLong)
    #expect(judgement.mentions.allSatisfy { $0.isOverruled })
  }

  @Test func numberAndSideChooseTheCode() {
    let found = mentions(in: "Lung nodule. Lung nodules. Left ovarian cyst. Bilateral ovarian cysts.")
    let codes = found.map { $0.codes.map(\.code).sorted().joined(separator: " ") }
    #expect(codes == ["427359005 R91.1", "445249002 R91.8", "79883001 N83.202", "79883001 N83.209"])
  }

  @Test func causeAndCourseChooseTheCode() throws {
    for rule in try RuleCase.all(in: "diagnoses") {
      let codes = mentions(in: rule.text()).flatMap(\.codes).filter { $0.system.contains("icd-10") }.map(\.code)
      #expect(codes.joined(separator: " ") == rule.expected, "\(rule.given)")
    }
  }

  /// The drill `patient-journey` expects these codes.
  @Test func syntheticReportsGetTheCodesThatTheyName() {
    var diagnoses = Set<String>()
    for visit in 0..<200 {
      let messages = SyntheticDay.visit(visit, seed: 1)
      guard let study = messages.compactMap(\.study).first, let report = messages.compactMap(\.report).last else {
        continue
      }
      let text = (report.findings + [report.impression]).joined(separator: "\n")
      let present = table.judge(text, procedure: study.procedure.text).mentions.filter { $0.certainty == .present }
      let codes = Set(present.flatMap(\.codes).filter { $0.system.contains("icd-10") }.map(\.code))
      #expect(codes == Set(report.codes), "\(study.procedure.text): \(text)")
      diagnoses.formUnion(codes)
    }
    #expect(diagnoses.count == 9)
  }

  @Test func aNegationReachesThroughALongTextWithoutPoints() {
    let found = mentions(in: "No " + String(repeating: "liver cyst or ", count: 3_000)).map(summary)
    #expect(found.count == 3_000)
    #expect(Set(found) == ["Liver cyst (absent)"])
  }

  @Test func aSiteKeepsANameThatIsShippedWithAnotherKind() throws {
    let own = try CodeTable(siteFiles: [("site.csv", Array("concept,kind,phrases\nTracheostomy,procedure,trach".utf8))])
    #expect(own.mentions(in: "Trach. Tracheostomy.").map(\.concept.kind) == [.procedure])
  }

  @Test func aBadTableIsRefusedWithItsLine() throws {
    for rule in try RuleCase.all(in: "bad-tables") {
      let text = rule.text().replacing("HEADER", with: "concept,kind,phrases,site,within,system,code,side,status")
      let error = try #require(throws: CodeTableError.self, "\(rule.given)") {
        try CodeTable(siteFiles: [("site.csv", Array(text.utf8))])
      }
      #expect(error.description.hasPrefix("site.csv, \(rule.expected)"))
    }
  }

  private func mentions(in text: String) -> [Mention] {
    table.mentions(in: text).filter { $0.concept.kind != .anatomy }
  }

  private func summary(of mention: Mention) -> String {
    var traits: [String] = []
    if mention.certainty != .present { traits.append(mention.certainty.rawValue) }
    if let side = mention.side { traits.append(side.rawValue) }
    if mention.isHistorical { traits.append("historical") }
    if mention.isOtherPerson { traits.append("otherPerson") }
    return traits.isEmpty ? mention.concept.name : "\(mention.concept.name) (\(traits.joined(separator: ", ")))"
  }
}
