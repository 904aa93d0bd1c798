internal import Client
internal import HL7
internal import Tables

/// The documents that a chart has, and the PDFs that its reports call for.
package struct FiledChart {
  /// No sheet has this digest, so filing writes such a PDF again.
  package static let lostDigest = "lost"

  private let table: RecordTable
  package let profile: Patient?
  /// By sort key.
  package private(set) var documents: [String: ChartDocument] = [:]
  /// The sort keys of the PDFs that filing can write.
  package private(set) var printable: Set<String> = []
  /// Those of them that show another patient, status or notice than the chart has now.
  package private(set) var outdated: Set<String> = []

  package init(_ partition: String, in table: RecordTable) async throws {
    var items: [RecordItem] = []
    try await table.forEach(in: partition) { items.append($0) }
    self.table = table
    profile = items.first { $0.key.sort == RecordKey.profileSort }.map { Patient($0) }
    for document in items.all(ChartDocument.self) { documents[document.key.sort] = document }
    guard profile?.mergedInto == nil else { return }
    let patient = profile ?? Patient(RecordItem(RecordKey(partition, RecordKey.profileSort), stored: nil))
    for report in items.all(Report.self) {
      let current = SignedReport(report)?.documentSort(report: report.id)
      for text in SignedReport.history(of: report, versions: items.versions(of: report)) {
        let sort = text.documentSort(report: report.id)
        printable.insert(sort)
        guard let pdf = documents[sort], let status = pdf.documentStatus else { continue }
        let sheet = items.sheet(text, of: report, for: patient, number: pdf.versionNumber, status: status)
        if (status == .current) != (sort == current) || pdf.sheetDigest != sheet.digest { outdated.insert(sort) }
      }
    }
  }

  /// Asks filing to write a PDF again. A second writer could put an older one over a newer one.
  ///
  /// It does nothing if the item has changed meanwhile.
  package func requestPDF(_ sort: String) async throws {
    guard let document = documents[sort], document.sheetDigest != Self.lostDigest else { return }
    document.sheetDigest = Self.lostDigest
    do { try await table.commit([document.item]) } catch let error as CallError where error.isRace {}
  }
}

extension ChartDocument {
  /// When its bytes were written. Items of earlier releases have only the time of their message.
  package var filedMs: Int? {
    (self.filedAt ?? self.createdAt).flatMap { HL7Time($0.filter { $0.isNumber || $0 == "." }, in: .utc)?.ms }
  }
}

/// The items of one chart.
extension [RecordItem] {
  func all<Schema: ChartSchema>(_ kind: Entity<Schema>.Type) -> [Entity<Schema>] {
    filter { $0.key.sort.hasPrefix(Schema.kind.sortPrefix) }.map { Entity($0) }
  }

  func versions(of report: Report) -> [VersionItem] { map { VersionItem($0) }.filter { $0.versionOf == report.id } }

  func sheet(_ text: SignedReport, of report: Report, for patient: Patient, number: Int, status: DocumentStatus)
    -> ReportSheet
  {
    let orderID = report.orderId ?? ""
    return ReportSheet(
      text: text, number: number, status: status, patient: patient, report: report,
      order: all(Order.self).first { $0.id == orderID }, study: all(Study.self).first { $0.orderId == orderID })
  }
}
