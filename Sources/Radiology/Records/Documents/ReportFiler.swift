internal import Client
internal import HL7
internal import Tables

/// Brings the PDFs of a patient's reports up to date. It compares reports with documents, so it can stop anywhere.
package struct ReportFiler: Sendable {
  private let table: RecordTable
  private let bucket: DocumentBucket
  private let print: @Sendable (ReportSheet) throws -> [UInt8]

  package init(
    _ table: RecordTable, _ bucket: DocumentBucket, print: @escaping @Sendable (ReportSheet) throws -> [UInt8]
  ) {
    (self.table, self.bucket, self.print) = (table, bucket, print)
  }

  /// Visits the partitions that have a report, or the PDF of one.
  package func forEachChart(_ visit: (String) async throws -> Void) async throws {
    var last = ""
    try await table.forEach(in: nil, filter: Report.with(\.reportStatus).or(ChartDocument.with(\.reportRevision))) {
      if $0.key.partition != last { try await visit($0.key.partition) }
      last = $0.key.partition
    }
  }

  /// False if a merge or another writer came between, so that it must be called again.
  ///
  /// - Parameter asksBucket: whether to look for the object of each PDF, and not to trust its item.
  package func file(chart partition: String, asksBucket: Bool) async throws -> Bool {
    guard let patientID = RecordKey.patient(ofPartition: partition) else { return true }
    let patient = Patient(try await table.get(Patient.key(patientID)))
    if patient.mergedInto != nil || patient.isBeingErased { return true }
    guard patient.absorbing.isEmpty else { return false }
    var chart: [RecordItem] = []
    try await table.forEach(in: partition) { chart.append($0) }
    let reports = chart.all(Report.self)
    do {
      for id in Set(chart.reportPDFs.map { $0.reportId ?? "" } + reports.map(\.id)).sorted() {
        let report = reports.first { $0.id == id } ?? Report(RecordItem(Report.key(id, of: patientID), stored: nil))
        try await file(report, of: patient, in: chart, asksBucket: asksBucket)
      }
    } catch let error as CallError where error.isRace {
      return false
    }
    return true
  }

  private func file(_ report: Report, of patient: Patient, in chart: [RecordItem], asksBucket: Bool) async throws {
    let id = report.id
    func key(_ text: SignedReport) -> RecordKey { RecordKey(report.key.partition, text.documentSort(report: id)) }
    let current = SignedReport(report).map(key)
    let outdated = current == nil ? DocumentStatus.withdrawn : .superseded
    var filed = chart.reportPDFs.filter { $0.reportId == id }
    // The chart learns this first, even if the store is away.
    for (place, pdf) in filed.enumerated() where pdf.key != current && pdf.documentStatus == .current {
      pdf.documentStatus = outdated
      try await commit(pdf, beside: [patient.item, report.item])
      filed[place] = ChartDocument(try await table.get(pdf.key))
    }
    for text in SignedReport.history(of: report, versions: chart.versions(of: report)) {
      let pdf = filed.first { $0.key == key(text) } ?? ChartDocument(RecordItem(key(text), stored: nil))
      if pdf.isBlank { filed.append(pdf) }
      let sheet = chart.sheet(
        text, of: report, for: patient, number: pdf.isBlank ? filed.count : pdf.versionNumber,
        status: pdf.key == current ? .current : pdf.documentStatus ?? outdated)
      if asksBucket, pdf.bucket == bucket.name, let object = pdf.objectKey, try await bucket.hasLost(object) {
        pdf.sheetDigest = FiledChart.lostDigest
      }
      if let pdf = try await released(pdf, for: sheet) { try await write(sheet, to: pdf) }
    }
  }

  /// Marks a PDF as lost before its object is replaced. Otherwise a chart that changes back meanwhile would keep its item,
  /// over another patient's bytes. Nil if the item has moved.
  private func released(_ pdf: ChartDocument, for sheet: ReportSheet) async throws -> ChartDocument? {
    guard pdf.sheetDigest != sheet.digest, let stored = pdf.asRead, stored.sheetDigest != FiledChart.lostDigest else {
      return pdf
    }
    pdf.sheetDigest = FiledChart.lostDigest
    try await commit(pdf, beside: [sheet.patient.item, sheet.report.item])
    let marked = ChartDocument(try await table.get(pdf.key))
    return marked.exists ? marked : nil
  }

  /// The object comes first, so an item never points to nothing. A second attempt writes to the same key.
  private func write(_ sheet: ReportSheet, to pdf: ChartDocument) async throws {
    if pdf.sheetDigest != sheet.digest {
      let file = DocumentFile(try print(sheet))
      let kind = DocumentKind.report.rawValue
      // A merge or a move may come between object and item. The next attempt must replace that object.
      let origin = RecordKey(patient: sheet.report.movedFrom ?? pdf.patientID, pdf.key.sort)
      pdf.objectKey = pdf.objectKey ?? DocumentFile.objectKey(for: origin, kind: kind, format: file.format)
      let key = file.describe(in: pdf, kind: kind, bucket: bucket)
      try await bucket.put(file, at: key)
      // An erasure may have passed this key meanwhile. Filing has no right to delete.
      if try await table.hasErased(sheet.patient) { return try await bucket.put(DocumentFile([]), at: key) }
      pdf.entityType = ChartKind.document.rawValue
      pdf.patientId = pdf.patientID
      pdf.sheetDigest = sheet.digest
      pdf.reportId = sheet.report.id
      pdf.orderId = sheet.report.orderId
      pdf.title = "Report, version \(sheet.number)"
      pdf.versionNumber = sheet.number
      pdf.createdAt = pdf.createdAt ?? sheet.text.correctedAt ?? sheet.text.finalizedAt ?? HL7Time.now.iso
    }
    pdf.documentStatus = sheet.status
    if pdf.isChanged || sheet.status == .current { pdf.reportRevision = sheet.report.revision }
    if pdf.isChanged { try await commit(pdf, beside: [sheet.patient.item, sheet.report.item]) }
  }

  private func commit(_ pdf: ChartDocument, beside unchanged: [RecordItem]) async throws {
    pdf.updatedAt = HL7Time.now.preciseISO
    try await table.commit([pdf.item] + unchanged)
  }
}

extension [RecordItem] {
  fileprivate var reportPDFs: [ChartDocument] { map { ChartDocument($0) }.filter { $0.documentKind == .report } }
}
