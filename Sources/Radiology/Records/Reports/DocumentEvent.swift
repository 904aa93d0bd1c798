internal import HL7

/// What an MDM message does to an order's report. The report is one document, and each addendum is another.
struct DocumentEvent {
  let event: String
  /// TXA.
  let header: HL7Segment

  var number: String? { header[12][1].or(header[12][3]).text }
  var parent: String? { header[13][1].or(header[13][3]).text }
  var isReplacement: Bool { event == "T09" || event == "T10" }
  private var isNewAddendum: Bool { event == "T05" || event == "T06" }
  private var isEdit: Bool { event == "T07" || event == "T08" }
  var isWithdrawal: Bool { event == "T11" || ["CA", "OB"].contains(header[19].text) }

  /// A withdrawal counts whether or not it is signed.
  func status(present: ReportStatus?) throws -> ReportStatus {
    if isWithdrawal { return present ?? .draft }
    guard let status = ReportStatus(completion: header[17].text) else {
      throw header[17].fault(.unknownValue, "the completion status is none of DI, DO, IN, IP, PA, AU and LA")
    }
    return status
  }

  /// Says what the version replaces. Nil if it withdraws a document that is already replaced.
  func shape(_ sent: ReportVersion, of report: Report, after earlier: [ReportVersion]) throws -> ReportVersion? {
    var version = sent
    version.document = number
    let hasText = sent.observations.contains { $0.isBody || $0.role == .addendum }
    if !hasText, event != "T03", sent.observations[.document].isEmpty { version.observations.append(.absentDocument) }
    let subject = isReplacement ? parent ?? number : number
    let isKnownAddendum = earlier.contains { $0.observations[.addendum].contains { $0.part == subject } }
    if isNewAddendum || isKnownAddendum {
      // Some senders give an addendum the number of its report.
      let own = number == report.documentNumber || (isNewAddendum && number == parent) ? nil : number
      let text = isWithdrawal ? nil : version.observations.text
      version.scope = .observations
      version.revises = ReportVersion.anyDocument
      if event == "T03", !isWithdrawal { return version }
      version.observations = isKnownAddendum ? [Observation(role: .addendum, part: subject ?? "")] : []
      if let text { version.observations.append(Observation(role: .addendum, part: own ?? "", text: text)) }
      return version
    }
    if !isWithdrawal, isReplacement || (isEdit && sent.status.isSigned) {
      version.revises = (isReplacement && parent != number ? parent : nil) ?? ReportVersion.anyDocument
    }
    guard try noteNumber(of: version, in: report, after: earlier) else { return nil }
    if isWithdrawal { version.observations = [Observation(role: .addendum)] }
    if isWithdrawal || isReplacement || isEdit || sent.observations.contains(where: \.isBody) {
      version.scope = .report
    }
    return version
  }

  /// Keeps the number of the report's present document. Returns false if the message withdraws a replaced one.
  private func noteNumber(of version: ReportVersion, in report: Report, after earlier: [ReportVersion]) throws -> Bool {
    let numberMs = report.timeMs(of: \.documentNumber)
    let replacesPresent = isReplacement && parent != nil && parent == report.documentNumber
    if let present = report.documentNumber, present != number ?? present, !replacesPresent {
      let isKnown = earlier.contains { $0.document == number }
      if isWithdrawal, isKnown { return false }
      // A replacement may overtake its parent, and come from a clock that is behind.
      let isOvertaken = version.ms < numberMs || (!isKnown && !isWithdrawal && !isEdit)
      if report.replacedDocument == number, isOvertaken { return true }
      guard isReplacement else {
        throw header[12].fault(.duplicateKey, "the order has another document; send an addendum or a replacement")
      }
    }
    let ms = replacesPresent ? max(version.ms, numberMs) : version.ms
    report.set(\.documentNumber, isWithdrawal ? "" : number, asOf: ms)
    if isReplacement { report.set(\.replacedDocument, parent, asOf: ms) }
    return true
  }
}
