internal import HL7

private struct ReportScansSchema: ItemSchema {
  let firstMs = Attribute<Int>("firstMs")
  let lastMs = Attribute<Int>("lastMs")
}

private typealias ReportScans = Entity<ReportScansSchema>

/// Flags the reports of releases that kept no versions. Their messages are gone, so the texts cannot be worked out again.
package enum EarlierReports {
  static let notice =
    "Stored by an earlier release. Measurements, comments, documents or parts of a corrected text may be missing."
  /// An earlier release wrote this in the place of a doubt. Nothing settles it, so it stays.
  static let patientNotice = "Check the patient. A version came with another given name or date of birth."
  private static let impressionMark = "[Written before the findings were corrected:] "
  /// Holds the times at which the first and the last whole scan began. A table of one page needs none.
  private static let mark = RecordKey("HL7#SURVEY", "REPORTS")

  /// `updatedAt` stays, or all these reports would return to the board.
  ///
  /// - Returns: how many were flagged.
  /// - Throws: the last failure, after all other reports were tried.
  package static func flag(in table: RecordTable) async throws -> Int {
    let scans = ReportScans(try await table.get(mark))
    let startMs = HL7Time.now.ms
    guard scans.lastMs < scans.firstMs &+ RecordLimits.upgradeMsMax else { return 0 }
    let filter = Report.withTime(of: \.reportStatus).and(Report.without(\.versionCount)).and(
      Report.without(\.reportNotice))
    var count = 0
    var failure: (any Error)?
    let pageCount = try await table.forEach(in: nil, filter: filter) { item in
      let report = Report(item)
      report.reportNotice = notice
      if report.timeMs(of: \.impressionText) < report.timeMs(of: \.findingsText) {
        report.impressionText = report.impressionText.map { impressionMark + $0 }
      }
      do {
        try await table.commit([item])
        count += 1
      } catch {
        failure = error
      }
    }
    if let failure { throw failure }
    if pageCount > 1 {
      if scans.isBlank {
        scans.entityType = "SURVEY"
        scans.firstMs = startMs
      }
      scans.lastMs = startMs
      // Another gateway may come first. A missing mark costs only a scan.
      try? await table.commit([scans.item])
    }
    return count
  }
}
