internal import Records

/// What a report says now, and the files that say the same.
struct ChartReport {
  private static let statuses = [
    "DRAFT": "partial", "PRELIMINARY": "preliminary", "FINAL": "final", "AMENDED": "amended", "CANCELLED": "cancelled",
  ]
  private static let coverNoteBytesMax = 200
  private static let coverWords: Set<Substring> = ["attached", "attachment", "enclosed", "pdf", "scanned", "document"]

  let item: RecordItem
  /// Nil if the report has no words of its own.
  let text: String?
  let conclusion: String?
  /// The PDF of this very text, or the files that were sent in the place of findings.
  let files: [RecordItem]
  let isWithdrawn: Bool

  init(_ item: RecordItem, documents: [RecordItem], versions: [RecordItem]) {
    let ((findings, addenda), impression) = (Self.findings(of: item), item.words("impressionText"))
    let lines = [findings, impression, addenda].flatMap { $0?.split(separator: "\n") ?? [] }
    let valid = documents.filter { $0.documentStatus?.isValid == true }
    var sent = valid.filter { item["findingsText"]?.contains(Self.mark(of: $0)) == true }
    var marks: String?
    if sent.isEmpty, [findings, impression].contains(where: Self.isCoverNote) {
      sent = valid.filter { $0["documentKind"] == "ATTACHMENT" }
      marks = sent.map(Self.mark).joined(separator: "\n").asWords
    }
    self.item = item
    isWithdrawn = lines.isEmpty && versions.contains { $0["findingsText"] ?? $0["impressionText"] != nil }
    // An addendum may overrule the impression.
    conclusion = [impression, addenda.map { "Addendum:\n\($0)" }].compactMap(\.self).joined(separator: "\n\n").asWords
    guard !lines.allSatisfy(DocumentFile.isMark) else {
      (text, files) = (nil, sent)
      return
    }
    let sections = [
      ("Notice", item.words("reportNotice")), ("Findings", findings), ("Impression", impression), ("Report", marks),
      ("Addendum", addenda),
    ]
    text = sections.compactMap { title, words in words.map { "\(title):\n\($0)\n" } }.joined(separator: "\n")
    let printed = SignedReport(item)?.documentSort(report: String(item.key.sort.trimmingPrefix("REPORT#")))
    files = sent.isEmpty ? valid.filter { $0.key.sort == printed } : sent
  }

  var status: String {
    isWithdrawn ? "entered-in-error" : item.code("reportStatus", among: Self.statuses) ?? "unknown"
  }

  var issued: String? { item.instant("amendedAt") ?? item.instant("finalizedAt") ?? item.instant("statusAt") }

  private static func mark(of file: RecordItem) -> String { DocumentFile.mark(file["sha256"] ?? "") }

  /// Such as "See the attached report". The files that came with it have the findings.
  private static func isCoverNote(_ text: String?) -> Bool {
    guard let text, text.utf8.count <= coverNoteBytesMax else { return false }
    return !coverWords.isDisjoint(with: text.lowercased().split { !$0.isLetter })
  }

  /// The stored findings end with the addenda.
  private static func findings(of item: RecordItem) -> (own: String?, addenda: String?) {
    let all = Array("\n\(item["findingsText"] ?? "")".utf8)
    let count = max(0, item[number: "addendumBytes"])
    guard count <= all.count, all.suffix(count).first == all.first else { return (item.words("findingsText"), nil) }
    let parts = [all.dropLast(count), all.suffix(count)].map { String(decoding: $0, as: UTF8.self).asWords }
    return (parts[0], parts[1])
  }
}
