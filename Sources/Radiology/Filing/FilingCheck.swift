package import DocumentKit
package import Gateway
internal import Records
internal import Streams

/// Compares the charts' reports and documents with their files.
package struct FilingCheck {
  private struct Suspect {
    let partition: String
    let sort: String
    var isOutdated = false
  }

  private let table: RecordTable
  private let files: any FileLookup
  private let check: StoreCheck

  package init(_ settings: FilingSettings, files: any FileLookup, _ check: StoreCheck) throws {
    check.result.table = settings.table
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    table = RecordTable(settings.table, service.client)
    self.files = files
    self.check = check
  }

  package func run() async throws {
    var lost: [Suspect] = []
    var unfinished: [Suspect] = []
    var last = ""
    try await table.forEach(in: nil, filter: Report.with(\.reportStatus).or(ChartDocument.with(\.objectKey))) { item in
      guard item.key.partition != last, item.key.patient != nil else { return }
      last = item.key.partition
      try await read(last, lost: &lost, unfinished: &unfinished)
    }
    lost += try await check.lasting(unfinished) { try await look(at: $0, requestsPDF: false) }
    if check.repairs {
      let count = lost.count
      lost = try await check.lasting(lost) { try await look(at: $0, requestsPDF: true) }
      check.result.repaired = count - lost.count
    }
    let advice = check.repairs ? ", and filing has not written it; see its log" : ""
    for pdf in lost {
      let detail = pdf.isOutdated ? "the chart calls for a new PDF" : "the report lacks its PDF"
      check.add(.differs, "\(pdf.partition) \(pdf.sort)", detail + advice)
    }
  }

  /// Filing writes a PDF after its report, and before its item. So only a lost one is surely not on its way.
  private func read(_ partition: String, lost: inout [Suspect], unfinished: inout [Suspect]) async throws {
    let chart = try await FiledChart(partition, in: table)
    for sort in chart.printable.union(chart.documents.keys).sorted() {
      check.count()
      let suspect = Suspect(partition: partition, sort: sort)
      let item = chart.documents[sort]
      let state = try await state(of: item)
      if state == .expired { check.result.expired += 1 }
      if !state.isWrong {
        if chart.outdated.contains(sort) {
          unfinished.append(Suspect(partition: partition, sort: sort, isOutdated: true))
        }
      } else if let item, !chart.printable.contains(sort) {
        check.add(.missing, "\(partition) \(sort)", Self.advice(for: item, of: chart.profile))
      } else if state == .lost {
        lost.append(suspect)
      } else {
        unfinished.append(suspect)
      }
    }
  }

  private func look(at pdf: Suspect, requestsPDF: Bool) async throws -> Suspect? {
    let chart = try await FiledChart(pdf.partition, in: table)
    guard chart.printable.contains(pdf.sort) else { return nil }
    let item = chart.documents[pdf.sort]
    if item?.sheetDigest == FiledChart.lostDigest { return pdf }
    if !chart.outdated.contains(pdf.sort), try await !state(of: item).isWrong { return nil }
    if requestsPDF { try await chart.requestPDF(pdf.sort) }
    return pdf
  }

  private func state(of item: ChartDocument?) async throws -> StoredFileState {
    guard let item else { return .changed }
    // Another application's item need not point to a file.
    guard let bucket = item.bucket, let key = item.objectKey, !bucket.isEmpty, !key.isEmpty else {
      return .intact
    }
    return try await files.state(
      of: key, in: bucket, size: item.sizeBytes, sha256: item.sha256, writtenMs: item.filedMs)
  }

  private static func advice(for item: ChartDocument, of patient: Patient?) -> String {
    let facts = [
      patient?.mrn.map { "patient \($0)" }, item.title, item.source.map { "from \($0)" }, item.createdAt,
    ].compactMap(\.self).joined(separator: ", ")
    return switch item.documentKind {
    case .report: "the chart no longer has the text of this PDF (\(facts))"
    case .consent: "send this consent form again (\(facts))"
    default: "send this attachment again (\(facts))"
    }
  }
}
