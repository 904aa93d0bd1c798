internal import OS
internal import PostgreSQL
internal import Senders

/// The rows that a drill's exams leave in PostgreSQL. Views remove doubles, so the tables below them are read.
enum MirroredStudies: String, CaseIterable {
  case studies = "imaging_study"
  case doses = "imaging_dose"
  case contrasts = "imaging_contrast"
  case proposals = "proposed_contrast_charge"
  case reports = "radiology_report"
  case ledger = "billing_ledger"

  /// Each row as one text, sorted.
  typealias Rows = [MirroredStudies: [String]]

  static func expected(of exams: some Collection<StudyTally.Exam>) -> Rows {
    allCases.reduce(into: [:]) { $0[$1] = exams.flatMap($1.rows).sorted() }
  }

  /// Waits while the rows are not as expected and still change.
  static func read(_ url: String, awaiting expected: Rows) async throws -> Rows {
    let session = Session(try PostgresTarget(url))
    defer { session.end() }
    var (rows, changed) = (Rows(), ContinuousClock.now)
    while rows != expected, ContinuousClock.now - changed < TrafficSite.patience {
      try await TaskTimer.sleep(for: .seconds(1))
      let found = try await OnCancel.abandon(after: TrafficSite.patience) { try await session.run(read) }
      if found != rows { (rows, changed) = (found, .now) }
    }
    return rows
  }

  private static func read(_ connection: Connection) throws -> Rows {
    try allCases.reduce(into: [:]) { all, kind in
      let rows = try connection.query(kind.query)
      all[kind] = (0..<rows.count).map { rows.text($0, 0) ?? "" }.sorted()
    }
  }

  /// Each patient has one order, so the record number names it.
  private var query: String {
    let orders = "JOIN radiology_order USING (order_id, patient_id) JOIN patient USING (patient_id)"
    return switch self {
    case .studies:
      "SELECT concat_ws(' ', mrn, study_uid, instance_count) FROM \(rawValue) "
        + "JOIN imaging_match USING (study_id) \(orders)"
    case .doses: "SELECT concat_ws(' ', event_uid, round(dlp_mgy_cm * 10)) FROM \(rawValue)"
    case .contrasts: "SELECT study_uid FROM \(rawValue) LEFT JOIN imaging_study USING (study_id)"
    case .proposals: "SELECT concat_ws(' ', mrn, study_uid) FROM \(rawValue) \(orders) WHERE status = 'PROPOSED'"
    case .reports:
      "SELECT concat_ws(' ', mrn, impression_text) FROM \(rawValue) "
        + "JOIN radiology_order USING (order_id) JOIN patient USING (patient_id)"
    case .ledger:
      "SELECT concat_ws(' ', mrn, \(rawValue).procedure_code, round(charge_amount, 2)) FROM \(rawValue) \(orders)"
    }
  }

  private func rows(of exam: StudyTally.Exam) -> [String] {
    let study = exam.study
    return switch self {
    case .studies: study.matchesOrder ? ["\(study.recordNumber) \(study.uid) \(exam.acknowledged.count)"] : []
    case .doses: study.irradiations.map { "\($0.uid) \($0.dlpTenths)" }
    case .contrasts: study.hasContrast ? [study.uid] : []
    case .proposals: study.hasContrast && study.matchesOrder ? ["\(study.recordNumber) \(study.uid)"] : []
    case .reports: exam.reports.suffix(1).map { "\(study.recordNumber) \($0.impression)" }
    case .ledger: ["\(study.recordNumber) \(study.procedureCode) \(study.charge)"]
    }
  }
}
