/// A report as it read when it was signed or corrected. Each becomes one PDF.
package struct SignedReport {
  package let isCorrected: Bool
  package let findings: String?
  package let impression: String?
  package let notice: String?
  package let signer: String?
  package let signedAt: String?
  package let correctedAt: String?

  /// What makes it a version of its own.
  var identity: [String] { ["\(isCorrected)", findings ?? "", impression ?? "", correctedAt ?? ""] }
}

extension SignedReport {
  /// Nil if the report is not signed, or has no text.
  init?(_ report: RecordItem) {
    guard let status = report["reportStatus"].flatMap(ReportStatus.init(rawValue:)), status.isSigned,
      report["findingsText"] ?? report["impressionText"] != nil
    else { return nil }
    self.init(
      isCorrected: status == .amended, findings: report["findingsText"], impression: report["impressionText"],
      notice: report["reportNotice"], signer: report["radiologistId"], signedAt: report["finalizedAt"],
      correctedAt: report["amendedAt"])
  }

  /// All signed states of a report, oldest first. The table holds them, so none depends on the stream.
  static func history(of report: RecordItem, versions items: [RecordItem]) -> [SignedReport] {
    let stored = items.compactMap { item in ReportVersion(item).map { (version: $0, signer: item["radiologistId"]) } }
    var states: [SignedReport] = []
    for place in stored.indices {
      // An inherited text is stored in pieces, which were never read apart.
      if stored[place...].prefix(2).count(where: { $0.version.source == nil }) == 2 { continue }
      let then = CurrentReport(stored[...place].map(\.version))
      guard then.isSigned, then.findings ?? then.impression != nil else { continue }
      states.append(
        SignedReport(
          isCorrected: then.status == .amended, findings: then.findings, impression: then.impression,
          notice: then.notices.isEmpty ? nil : then.notices.joined(separator: "\n"), signer: stored[place].signer,
          signedAt: report["finalizedAt"], correctedAt: then.amendedAt))
    }
    if let present = SignedReport(report) { states.append(present) }
    var seen: Set<[String]> = []
    return states.reversed().filter { seen.insert($0.identity).inserted }.reversed()
  }
}

/// All that a report's PDF shows.
package struct ReportSheet {
  package let text: SignedReport
  package let number: Int
  package let status: DocumentStatus
  package let patient: RecordItem
  package let report: RecordItem
  package let order: RecordItem?
  package let study: RecordItem?

  /// The PDF is written again when this changes.
  var digest: String {
    RecordKey.digest([
      status.rawValue, text.notice ?? "", text.signer ?? "", patient.patientID, "\(patient.exists) \(order != nil)",
    ])
  }
}
