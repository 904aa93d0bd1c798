/// Flags the reports of releases that kept no versions. Their messages are gone, so the texts cannot be worked out again.
package enum EarlierReports {
  static let notice =
    "Stored by an earlier release. Measurements, comments, documents or parts of a corrected text may be missing."
  private static let impressionMark = "[Written before the findings were corrected:] "

  /// `updatedAt` stays, or all these reports would return to the board.
  ///
  /// - Returns: how many were flagged.
  /// - Throws: the last failure, after all other reports were tried.
  package static func flag(in table: RecordTable) async throws -> Int {
    let filter =
      "attribute_exists(fieldTimes.reportStatus) AND attribute_not_exists(versionCount) "
      + "AND attribute_not_exists(reportNotice)"
    var count = 0
    var failure: (any Error)?
    try await table.forEach(in: nil, filter: filter) { report in
      report["reportNotice"] = notice
      if report.timeMs(of: "impressionText") < report.timeMs(of: "findingsText") {
        report["impressionText"] = report["impressionText"].map { impressionMark + $0 }
      }
      do {
        try await table.commit([report])
        count += 1
      } catch {
        failure = error
      }
    }
    if let failure { throw failure }
    return count
  }
}
