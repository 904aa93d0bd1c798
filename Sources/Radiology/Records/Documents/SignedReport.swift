/// A report as it read when it was signed or corrected. Each becomes one PDF.
package struct SignedReport {
  package let isCorrected: Bool
  /// With background and addenda.
  let findings: String?
  package let parts: ReportParts
  package let impression: String?
  package let notice: String?
  package let radiologist: String?
  package let finalizedAt: String?
  package let correctedAt: String?
  /// Nil unless a message named one.
  package var signer: String?
  /// Whether a message gave `finalizedAt` as the time of a signature.
  package var hasSigningTime = false
  /// Of an earlier state, as it was called then. Nil if the present names hold.
  package var procedure: (code: String, name: String?)?

  /// The titles and texts of its PDF. An addendum comes first, since it may overturn the rest.
  package var sections: [(title: String, text: String)] {
    let all: [(String, String?)] = [
      ("Addendum", parts.addenda), (parts.addenda == nil ? "Impression" : "Impression (see the addendum)", impression),
      ("Background", parts.background), ("Findings", parts.findings),
    ]
    return all.compactMap { title, text in text.map { (title, $0) } }
  }

  /// The sender's document is then the report.
  var hasOnlyMarks: Bool {
    impression == nil && (findings ?? "").split(separator: "\n").allSatisfy(DocumentFile.isMark)
  }

  /// What makes it a version of its own.
  var identity: [String] { ["\(isCorrected)", findings ?? "", impression ?? "", correctedAt ?? ""] }

  /// The sort key of its PDF.
  package func documentSort(report id: String) -> String {
    ChartKind.document.sortPrefix + "d-\(RecordKey.digest([id] + identity))"
  }
}

extension SignedReport {
  /// Nil if the report is not signed, or has no text.
  package init?(_ report: Report) {
    guard let status = report.reportStatus, status.isSigned, report.hasText else { return nil }
    self.init(
      isCorrected: status == .amended, findings: report.findingsText, parts: ReportParts(report),
      impression: report.impressionText,
      notice: report.reportNotice, radiologist: report.radiologist, finalizedAt: report.finalizedAt,
      correctedAt: report.amendedAt)
  }

  /// All signed states of a report, oldest first. The table holds them, so none depends on the stream.
  static func history(of report: Report, versions items: [VersionItem]) -> [SignedReport] {
    let stored = items.compactMap { item in ReportVersion(item).map { (version: $0, item: item) } }
    let hasSigningTime = items.contains { $0.signedAt == report.finalizedAt ?? "" }
    var states: [SignedReport] = []
    for place in stored.indices {
      // An inherited text is stored in pieces, which were never read apart.
      if stored[place...].prefix(2).count(where: { $0.version.isInherited }) == 2 { continue }
      let then = CurrentReport(stored[...place].map(\.version))
      guard then.isSigned, then.findings ?? then.impression != nil else { continue }
      states.append(
        SignedReport(
          isCorrected: then.status == .amended, findings: then.findings, parts: then.parts, impression: then.impression,
          notice: then.notices.isEmpty ? nil : then.notices.joined(separator: "\n"),
          radiologist: stored[place].item.radiologist,
          finalizedAt: report.finalizedAt, correctedAt: then.amendedAt, signer: stored[then.latest].item.signedBy,
          hasSigningTime: hasSigningTime,
          procedure: stored[then.latest].item.reportedCode.map { ($0, stored[then.latest].item.reportedProcedure) }))
    }
    if var present = SignedReport(report) {
      present.signer = states.last { $0.identity == present.identity }?.signer
      present.hasSigningTime = hasSigningTime
      states.append(present)
    }
    var seen: Set<[String]> = []
    return states.reversed().filter { !$0.hasOnlyMarks && seen.insert($0.identity).inserted }.reversed()
  }
}

/// All that a report's PDF shows.
package struct ReportSheet {
  /// A current PDF follows these attributes of the profile.
  package static let patientDetails = [
    Patient.schema.lastName, Patient.schema.firstName, Patient.schema.dateOfBirth, Patient.schema.mrn,
    Patient.schema.recordNumber,
  ]

  package let text: SignedReport
  package let number: Int
  package let status: DocumentStatus
  package let patient: Patient
  package let report: Report
  package let order: Order?
  package let study: Study?

  /// The report's notice. A current PDF also tells of open doubts about who its patient is.
  package var notice: String? {
    let own = text.notice ?? ""
    let kinds = status == .current ? patient.doubtKinds.filter { $0.concern == .identity } : []
    let doubts = kinds.map(\.explanation).filter { !own.contains($0) }
    return doubts.isEmpty ? text.notice : (doubts + [text.notice].compactMap(\.self)).joined(separator: "\n")
  }

  /// The PDF is written again when this changes.
  var digest: String {
    let details = status == .current ? Self.patientDetails.map { patient.item.text($0) ?? "" } : []
    let signer = text.signer ?? text.radiologist ?? ""
    let correction = [order?.procedureCorrectedAt].compactMap(\.self)
    let headings = text.parts.addenda == nil ? [] : ["Addendum"]
    return RecordKey.digest(
      details + correction + headings + [
        status.rawValue, notice ?? "", signer, patient.patientID, "\(patient.exists) \(order != nil)",
      ])
  }
}
