internal import HL7

/// An order has one report. Each message adds a version, and the report's item is worked out from all of them.
extension ChartChange {
  func updateReport(_ fields: OrderFields, _ details: OrderDetails, of order: Order, sharing shared: SharedText)
    async throws
  {
    let id = Order.reportID(for: order.orderId ?? "")
    let report = try await entity(Report.self, id, of: order.patientID)
    report.reportId = id
    let earlier = try await versions(of: report)
    let sharing = shared.use(after: earlier)
    let source = sharing == .taken ? shared.sources.first : nil
    let (enclosures, marks) = try reportFiles(in: fields.content + (source?.content ?? []))
    guard var version = try version(fields, source, marks, of: report, order, after: earlier) else {
      return warn("TXA-12: the document was already replaced")
    }
    version.sharing = sharing
    let current = CurrentReport(earlier + [version])
    let isLatest = current.latest == earlier.count
    let isCorrected = !isLatest && version.isOriginal && earlier[current.latest].revises != nil
    // The procedure follows the text that counts, whatever the clocks say.
    let procedureMs = report.timeMs(of: \.reportedCode)
    var ms = version.ms
    if isLatest, version.status == .amended { ms = max(ms, procedureMs) }
    if isCorrected, procedureMs > 0 { ms = min(ms, procedureMs - 1) }
    try noteProcedure(fields, details, of: report, order, isCorrection: version.status == .amended, asOf: ms)
    show(current, in: report)
    report.orderId = order.orderId
    report.encounterId = order.encounterId
    report.dicomStudyUid = order.dicomStudyUid
    if isLatest || report.radiologist == "" { try noteAuthor(fields, source, of: report) }
    report.require(\.radiologistId)
    let stored = try await store(version, of: report)
    let code = fields.procedureCode.text ?? report.reportedCode ?? order.procedureCode
    let reportedName = code == report.reportedCode ? report.reportedProcedure : nil
    let orderedName = code == order.procedureCode ? order.procedureDescription : nil
    stored.reportedCode = code
    stored.reportedProcedure = fields.procedureName.text ?? reportedName ?? orderedName
    if version.status.isSigned { try noteSignature(fields.request[32].isEmpty ? source ?? fields : fields, in: stored) }
    try await attach(enclosures, to: order, report: report)
    try await reviewAttachments(of: report, current)
    if let status = current.status, isLatest || status != report.reportStatus {
      let at = isLatest ? try moment(fields.signed) ?? time : HL7Time(ms: report.timeMs(of: \.reportStatus))
      setStatus(\.reportStatus, of: report, to: status, at: at)
    }
    // The board finds unread examinations by the lack of this.
    order.reportedAt = report.isRead ? report.amendedAt ?? report.finalizedAt : nil
    try await reviewReport(current, of: order)
    if sharing == .withheld {
      warn("\(fields.request[4].place): another OBR's text may be meant; send it with each OBR")
    }
    if isLatest, current.isOrderUnsure {
      warn("\(fields.result.field.place): nothing proves that this text is the latest")
    }
    if !isLatest {
      let isLate = isCorrected || time.ms <= report.timeMs(of: \.reportStatus)
      let reason = isLate ? "the message is late; the report's later texts stay" : "the signed report stays"
      warn("\(fields.result.field.place): \(reason)")
    } else if current.isSigned, !current.hasText, !version.isWithdrawal {
      warn("OBX-5: the report is signed and has no text")
    }
  }

  private func reviewReport(_ current: CurrentReport, of order: Order) async throws {
    let doubts = set.doubts(of: order)
    let version = "\(current.latest)"
    try await doubts.keep(.disputedReport, while: current.isOrderUnsure, cause: version)
    try await doubts.keep(.unsharedText, while: current.mayLackSharedText, cause: version)
    try await doubts.keep(.unreadableReport, while: current.isUnreadable, cause: version)
  }

  /// Takes back all of a report's texts, as of an earlier or the present message.
  func withdraw(_ report: Report, asOf moment: HL7Time) async throws {
    let earlier = try await versions(of: report)
    let ms = max(moment.ms, earlier.map(\.ms).max() ?? 0)
    let withdrawal = ReportVersion(
      ms: ms, sentMs: ms > moment.ms ? moment.ms : nil, status: report.reportStatus ?? .draft, at: moment.iso,
      scope: .report, observations: [Observation(role: .addendum)], source: envelope.sender)
    let current = CurrentReport(earlier + [withdrawal])
    show(current, in: report)
    report.set(\.documentNumber, "", asOf: ms)
    try await store(withdrawal, of: report)
    try await reviewAttachments(of: report, current)
    if let status = current.status { setStatus(\.reportStatus, of: report, to: status, at: moment) }
  }

  /// The documents among the segments, and the texts that stand for them.
  private func reportFiles(in segments: [HL7Segment]) throws -> (enclosures: [Enclosure], marks: [Int: String]) {
    var files = try enclosures(in: segments)
    var marks = files.marks
    for markup in MarkupText.all(in: segments) {
      if bucket != nil, !markup.isEncapsulated { files.append(markup.enclosure) }
      switch markupReadings[markup] {
      case .text(let text): marks.merge(markup.marks(text: text, isFiled: bucket != nil)) { $1 }
      case .unread(let reason):
        warn("\(markup.place): the HTML or RTF is not turned into text: \(reason)")
        // Without a document store, the markup is the only copy of the text.
        if bucket != nil { marks.merge(markup.marks(text: nil, isFiled: true)) { $1 } }
      }
    }
    return (files, marks)
  }

  /// - Parameter source: another examination, whose text is this one's too.
  private func version(
    _ fields: OrderFields, _ source: OrderFields?, _ marks: [Int: String], of report: Report, _ order: Order,
    after earlier: [ReportVersion]
  ) throws -> ReportVersion? {
    let document = type == "MDM" ? DocumentEvent(event: event, header: fields.document) : nil
    let present = report.reportStatus
    guard let status = try document?.status(present: present) ?? ReportStatus(result: fields.result.code) else {
      throw fields.result.field.fault(.unknownValue, "the result status is none of O, S, I, X, R, A, P, F and C")
    }
    func read(_ group: OrderFields) throws -> ReportContent {
      let procedure = group.procedureCode.text ?? order.procedureCode
      return try ReportContent(group.content, marks: marks, procedure: procedure, isSigned: status.isSigned)
    }
    var content = try read(fields)
    if let source { content.take(try read(source)) }
    if content.lacksDocument { warn("OBX-5: only text is stored; the report says that a document is missing") }
    if order.dicomStudyUid == nil, let uid = content.studyUID {
      let lengthMax = RecordLimits.lengthMax(of: Order.schema.dicomStudyUid)
      order.dicomStudyUid = try bounded(uid, lengthMax, fields.group["OBX"][5])
    }
    var version = ReportVersion(
      ms: time.ms, status: status, at: (try moment(fields.signed) ?? time).iso, observations: content.observations,
      source: envelope.sender)
    version.place(after: earlier)
    let reading = content.observations.first(where: \.isReading)
    if content.isSelfContained { version.scope = reading == nil && status == .amended ? .report : .unsigned }
    let isAddendum = reading?.opensAddendum ?? !content.observations[.addendum].isEmpty
    if status == .amended || isAddendum { version.revises = ReportVersion.anyDocument }
    guard let document else { return version }
    return try document.shape(version, of: report, after: earlier)
  }

  /// Two examinations may share all their numbers. The report on one must not pass for that on the other.
  private func noteProcedure(
    _ fields: OrderFields, _ details: OrderDetails, of report: Report, _ order: Order, isCorrection: Bool, asOf ms: Int
  ) throws {
    let sent = ProcedureName(fields)
    if isCorrection, ms >= report.timeMs(of: \.reportedCode) {
      if sent.corrects(ProcedureName(report), of: ProcedureName(order)) {
        details.correctProcedure(of: order, by: stamp(.correction))
        if sent.code == nil { report.set(\.reportedProcedure, fields.procedureName.text, asOf: ms) }
      } else if sent.code == order.procedureCode {
        // The report that it corrects may still be on its way, and name another procedure.
        order.set(\.procedureCode, sent.code, by: stamp(.statement))
      }
      details.correctPrice(of: order, by: stamp(.correction))
    }
    guard let code = sent.code else { return }
    let wasChanged = order.timeMs(of: \.procedureCode) > min(ms, report.timeMs(of: \.reportedCode))
    if let known = report.reportedCode, known != code, !isCorrection, !wasChanged {
      throw fields.procedure.fault(.duplicateKey, "the order has a report on another procedure; send a correction")
    }
    report.set(\.reportedCode, code, asOf: ms)
    report.set(\.reportedProcedure, fields.procedureName.text ?? "", asOf: ms)
  }

  private func show(_ current: CurrentReport, in report: Report) {
    report.findingsText = current.findings
    report.impressionText = current.impression
    report.remove(\.addendumBytes)
    report.remove(\.backgroundBytes)
    if let addenda = current.parts.addenda { report.addendumBytes = addenda.utf8.count + 1 }
    if let background = current.parts.background { report.backgroundBytes = background.utf8.count + 1 }
    let isDoubted = report.reportNotice?.hasPrefix(EarlierReports.patientNotice) == true
    var notices = (isDoubted ? [EarlierReports.patientNotice] : []) + current.notices
    if current.hasInheritedText, report.reportNotice?.hasSuffix(EarlierReports.notice) == true {
      notices.append(EarlierReports.notice)
    }
    report.reportNotice = notices.isEmpty ? nil : notices.joined(separator: "\n")
    report.finalizedAt = [report.finalizedAt, current.finalizedAt].compactMap { $0 }.min()
    report.amendedAt = current.amendedAt
  }

  /// If they do not give the report's text, somebody else wrote it. That text then becomes a version too.
  private func versions(of report: Report) async throws -> [ReportVersion] {
    let count = report.versionCount
    guard (0..<RecordLimits.reportVersionsMax).contains(count) else {
      throw HL7Fault(.application, at: HL7Place("OBR"), "the report has \(RecordLimits.reportVersionsMax) versions")
    }
    var versions: [ReportVersion] = []
    for place in 0..<count {
      // Versions never change, so the transaction need not check them.
      let key = VersionItem.key(ReportVersion.id(place + 1, of: report.reportId ?? ""), of: report.patientID)
      if let version = ReportVersion(VersionItem(try await set.look(at: key))) { versions.append(version) }
    }
    let known = CurrentReport(versions)
    let stored = [report.text(\.reportStatus), report.findingsText, report.impressionText]
    if stored == [known.status?.rawValue, known.findings, known.impression] { return versions }
    let inherited = ReportVersion.inherited(from: report)
    for version in inherited { try await store(version, of: report) }
    return versions + inherited
  }

  /// A name never stays beside another person's number.
  private func noteAuthor(_ own: OrderFields, _ source: OrderFields?, of report: Report) throws {
    let fields = own.author.isEmpty ? source ?? own : own
    let author = Radiologist(authorOf: fields)
    let formerID = report.radiologistId
    try copy([\.radiologistId: fields.author], to: report, by: stamp(.copy))
    if let author, author.id == nil, author.name != report.radiologistName { report.radiologistId = nil }
    if author != nil || report.radiologistId != formerID { report.radiologistName = author?.name }
  }

  /// Only what the sender states. An author is no signer, and a message's time is not that of a signature.
  private func noteSignature(_ fields: OrderFields, in version: VersionItem) throws {
    let authenticator = fields.document[22]
    let signer = Radiologist(type == "MDM" ? authenticator : fields.request[32])
    let name = signer.name ?? (signer.id == version.radiologistId ? version.radiologistName : nil)
    version.signedBy = Radiologist.label(name: name, id: signer.id).map {
      String($0.prefix(RecordLimits.titleLengthMax))
    }
    version.signedAt = try moment(type == "MDM" ? authenticator[15] : fields.signed)?.iso
  }

  @discardableResult
  private func store(_ version: ReportVersion, of report: Report) async throws -> VersionItem {
    report.versionCount += 1
    let id = ReportVersion.id(report.versionCount, of: report.reportId ?? "")
    let item = try await entity(VersionItem.self, id, of: report.patientID)
    item.versionOf = report.reportId
    item.radiologistId = report.radiologistId
    item.radiologistName = report.radiologistName
    version.write(to: item)
    return item
  }
}
