/// Finds scans whose filter names one partition of the table or of an index.
enum NeedlessScans {
  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    run.calls.compactMap { call in
      guard let reason = call.queryInstead, call.position == nil else { return nil }
      return ApplicationFinding(.scanForQuery, call, reason)
    }
  }
}
