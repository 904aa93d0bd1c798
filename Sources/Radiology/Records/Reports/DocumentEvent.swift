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
      if event == "T03", !isWithdrawal { return version }
      version.observations = isKnownAddendum ? [Observation(role: .addendum, part: subject ?? "")] : []
      if let text { version.observations.append(Observation(role: .addendum, part: own ?? "", text: text)) }
      return version
    }
    if let present = report.documentNumber, present != number ?? present, !isReplacement {
      if isWithdrawal, earlier.contains(where: { $0.document == number }) { return nil }
      guard sent.ms < report.timeMs(of: \.documentNumber), report.replacedDocument == number else {
        throw header[12].fault(.duplicateKey, "the order has another document; send an addendum or a replacement")
      }
    }
    report.set(\.documentNumber, isWithdrawal ? "" : number, asOf: sent.ms)
    if isReplacement { report.set(\.replacedDocument, parent, asOf: sent.ms) }
    if isWithdrawal { version.observations = [Observation(role: .addendum)] }
    if isWithdrawal || isReplacement || ["T07", "T08"].contains(event) || sent.observations.contains(where: \.isBody) {
      version.scope = .report
    }
    return version
  }
}
