internal import Records
internal import ReportCodes

/// What a report says now, and the files that say the same.
struct ChartReport {
  private static let statuses = [
    "DRAFT": "partial", "PRELIMINARY": "preliminary", "FINAL": "final", "AMENDED": "amended", "CANCELLED": "cancelled",
  ]
  private static let addendumNotice = "This report ends with an addendum. Read that first."
  private static let coverNoteBytesMax = 200
  private static let coverWords: Set<Substring> = ["attached", "attachment", "enclosed", "pdf", "scanned", "document"]
  /// In the title of a file that is not this report.
  private static let foreignWords: Set<Substring> = [
    "prior", "previous", "outside", "comparison", "consent", "requisition", "referral", "questionnaire", "form",
    "worksheet", "checklist", "technologist", "sonographer", "dose", "protocol", "order", "history",
  ]

  let item: Report
  /// Nil if the report has no words of its own.
  let text: String?
  let conclusion: String?
  /// The PDF of this very text, or the files that were sent in the place of findings.
  let files: [ChartDocument]
  let isWithdrawn: Bool

  init(_ item: Report, documents: [ChartDocument], versions: [VersionItem]) {
    let parts = ReportParts(item)
    // HTML or RTF that was read is no second report, so nothing here may send the coder to it.
    let originals = documents.filter { file in
      [item.findingsText, item.impressionText].contains { $0?.contains(Self.lineOfOriginal(file)) == true }
    }
    func words(_ text: String?) -> String? {
      originals.reduce(text) { $0?.replacing(Self.lineOfOriginal($1), with: "") }?.asWords
    }
    let (findings, addenda) = (words(parts.findings), words(parts.addenda))
    // The coder may take a new line for the end of a section.
    let background = words(parts.background)?.split(whereSeparator: \.isNewline).joined(separator: " ").asWords
    let impression = words(item.words(\.impressionText))
    let lines = [background, findings, impression, addenda].flatMap { $0?.split(separator: "\n") ?? [] }
    let valid = documents.filter { $0.documentStatus?.isValid == true && !originals.map(\.key).contains($0.key) }
    var sent = valid.filter { file in lines.contains { $0.contains(Self.mark(of: file)) } }
    var marks: String?
    if sent.isEmpty {
      sent = valid.filter { Self.hasFindings($0, beside: findings, impression) }
      marks = sent.map(Self.mark).joined(separator: "\n").asWords
    }
    self.item = item
    isWithdrawn = lines.isEmpty && versions.contains { $0.findingsText ?? $0.impressionText != nil }
    let summary = impression ?? findings.flatMap(Report.impression(within:))?.asWords
    conclusion = Self.conclusion(summary, addenda: addenda)
    guard !lines.allSatisfy(DocumentFile.isMark) else {
      (text, files) = (nil, sent)
      return
    }
    // The coder reads the sections in the order of their writing, so the addenda stay last.
    let notices = [Self.notice(of: item, versions: versions), addenda.map { _ in Self.addendumNotice }]
    let sections: [(String, String?)] = [
      ("Notice", notices.compactMap(\.self).joined(separator: "\n").asWords), ("Background", background),
      ("Findings", findings), ("Impression", impression),
      ("Report", marks),
      ("Addendum", addenda),
    ]
    text = sections.compactMap { title, words in words.map { "\(title):\n\($0)\n" } }.joined(separator: "\n")
    let printed = SignedReport(item)?.documentSort(
      report: String(item.key.sort.trimmingPrefix(ChartKind.report.sortPrefix)))
    files = sent.isEmpty ? valid.filter { $0.key.sort == printed } : sent
  }

  var status: String {
    isWithdrawn ? "entered-in-error" : item.code(\.reportStatus, among: Self.statuses) ?? "unknown"
  }

  var issued: String? { item.instant(\.amendedAt) ?? item.instant(\.finalizedAt) ?? item.instant(\.statusAt) }

  private static func lineOfOriginal(_ file: ChartDocument) -> String {
    "\n" + DocumentFile.markOfOriginal(file.sha256 ?? "")
  }

  private static func mark(of file: ChartDocument) -> String { DocumentFile.mark(file.sha256 ?? "") }

  /// Beside a note such as "Signed by Dr. Finch", the report is in its file. Beside a whole text or an
  /// impression, the file is a copy or something else.
  private static func hasFindings(_ file: ChartDocument, beside findings: String?, _ impression: String?) -> Bool {
    func words(_ text: String) -> [Substring] { text.lowercased().split { !$0.isLetter } }
    guard file.documentKind == .attachment, foreignWords.isDisjoint(with: words(file.title ?? "")) else {
      return false
    }
    let notes = [findings, impression].compactMap(\.self).filter { $0.utf8.count <= coverNoteBytesMax }
    // A PNG or a JPEG that nothing points to is more likely a key image.
    return !coverWords.isDisjoint(with: notes.flatMap(words))
      || impression == nil && notes.first == findings && ["application/pdf", "image/tiff"].contains(file.contentType)
  }

  /// Also says which section a partial correction has left as it was.
  private static func notice(of item: Report, versions: [VersionItem]) -> String? {
    guard let notice = item.words(\.reportNotice) else { return nil }
    guard notice.contains("Partly corrected") else { return notice }
    let ordered = versions.inCountingOrder
    func lastPlace(_ isMeant: (Observation.Role?) -> Bool) -> Int? {
      ordered.lastIndex { $0.observations.contains { isMeant(Observation.Role(rawValue: $0.role ?? "")) } }
    }
    let besideFindings: [Observation.Role?] = [.impression, .addendum, .background]
    guard let impression = lastPlace({ $0 == .impression }),
      let findings = lastPlace({ !besideFindings.contains($0) }), findings != impression
    else { return notice }
    return "\(notice) \(findings < impression ? Revisions.olderFindings : Revisions.olderImpression)"
  }

  /// An addendum comes first, since it may overrule the impression.
  private static func conclusion(_ summary: String?, addenda: String?) -> String? {
    guard let addenda else { return summary }
    return "Addendum:\n\(addenda)" + (summary.map { "\n\nImpression before the addendum:\n\($0)" } ?? "")
  }
}
