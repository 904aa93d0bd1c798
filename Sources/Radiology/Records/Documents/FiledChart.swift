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

  package init(_ partition: String, in table: RecordTable) async throws {
    var items: [RecordItem] = []
    try await table.forEach(in: partition) { items.append($0) }
    self.table = table
    profile = items.first { $0.key.sort == RecordKey.profileSort }.map { Patient($0) }
    for document in items.all(ChartDocument.self) { documents[document.key.sort] = document }
    guard profile?.mergedInto == nil else { return }
    for report in items.all(Report.self) {
      let texts = SignedReport.history(of: report, versions: items.versions(of: report))
      printable.formUnion(texts.map { $0.documentSort(report: report.id) })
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
}
