internal import Admin
internal import Client
internal import DepartmentKit
internal import FHIRKit
internal import OS
internal import ObjectStores
internal import Senders

/// Follows the exams of ``StudyTraffic`` to their reports, PDFs and codes, and corrects half of the reports.
actor JourneyTraffic: SideTraffic {
  static let name = "journeys"
  static let expectations = [Expectation.Kind.journeysComplete]
  static let roles = StudyTraffic.roles + [FilingService.role, FHIRService.role]
  static let indirectRoles = ["postgres"]

  private let studies: StudyTraffic
  private let store: DrillDatastore
  private let pdfs: S3Bucket
  private var tally = JourneyTally()
  private var (isDraining, isCorrecting) = (false, false)

  init(_ site: TrafficSite) throws {
    try PrintedReport.checkProgram()
    (studies, store) = (try StudyTraffic(site), try DrillDatastore(site))
    let documents = S3Client(try site.endpoint(of: "documents"), region: site.view.region, http: site.http)
    pdfs = S3Bucket(FilingService.defaultBucket, at: documents.withoutRetries)
  }

  func run() async {
    async let exams: Void = studies.run()
    await TrafficSite.repeating(every: .seconds(1)) { _ in await self.correctReports() }
    await exams
  }

  func drain() async {
    isDraining = true
    await studies.drain()
    try? await TrafficSite.retrying { if await isCorrecting { throw DrillError("a correction goes on") } }
  }

  /// The bills are read after all codes are made, so that a code which changes one is noticed.
  func look() async -> TrafficFinding {
    let exams = await studies.tally.exams.values.sorted { $0.visit < $1.visit }
    await awaitCharts(of: exams)
    if tally.flaws.isEmpty {
      do { try await TrafficSite.retrying { try await checkTotals(of: exams) } } catch { tally.wrongTotal = "\(error)" }
    }
    let (own, theirs) = (tally.finding, await studies.look())
    return TrafficFinding(
      measures: own.measures.merging(theirs.measures) { $1 }, gap: own.gap ?? theirs.gap,
      counts: own.counts.merging(theirs.counts) { $1 })
  }

  /// Some corrections race with the first PDF and codes. The others wait for a code, which proves the withdrawal.
  private func correctReports() async {
    isCorrecting = true
    defer { isCorrecting = false }
    for exam in await studies.tally.exams.values where exam.reports.count == 1 && exam.visit % 2 == 0 {
      if isDraining || Task.isCancelled { return }
      if exam.visit % 4 == 0, let code = exam.reports[0].codes.first {
        let query = "Condition?patient.identifier=\(exam.study.recordNumber)&code=\(code)"
        guard (try? await store.count(query)) == 1 else { continue }
        tally.withdrawn += 1
      }
      await studies.correct(exam)
    }
  }

  /// Charts follow the table with a delay, so it waits while they improve.
  private func awaitCharts(of exams: [StudyTally.Exam]) async {
    for exam in exams { tally.flaws[exam.study.recordNumber] = "was not read" }
    var progress = ContinuousClock.now
    var goesOn: Bool { ContinuousClock.now - progress < TrafficSite.patience && !Task.isCancelled }
    while !tally.flaws.isEmpty, goesOn {
      for exam in exams where tally.flaws[exam.study.recordNumber] != nil && goesOn {
        let flaw = await flaw(of: exam)
        tally.flaws[exam.study.recordNumber] = flaw
        guard flaw == nil else { continue }
        progress = .now
        tally.patients += 1
        tally.corrected += exam.reports.count - 1
        tally.conditions += exam.reports.last?.codes.count ?? 0
      }
      try? await TaskTimer.sleep(for: .seconds(1))
    }
  }

  private func flaw(of exam: StudyTally.Exam) async -> String? {
    do { return try await RetrievedChart(exam, from: store).flaw(against: exam) } catch {
      return "cannot be read: \(error)"
    }
  }

  /// Finds what no chart shows, such as a copy that a merge has left behind. Each signed version has one PDF.
  private nonisolated func checkTotals(of exams: [StudyTally.Exam]) async throws {
    var expected = exams.map(RetrievedChart.counts).reduce([:]) { $0.merging($1, uniquingKeysWith: +) }
    expected["Observation?_tag=machine-made"] = expected.removeValue(forKey: "Observation")
    expected["Patient?active=true"] = exams.count
    for code in exams.flatMap({ $0.reports.last?.codes ?? [] }) { expected["Condition?code=\(code)", default: 0] += 1 }
    for (query, count) in expected {
      let found = try await store.count(query) ?? 0
      guard found == count else { throw DrillError("the search \(query) counts \(found) in place of \(count)") }
    }
    let versions = exams.flatMap(\.reports).count
    var files = 0
    try await pdfs.visit("") { _ in files += 1 }
    guard files == versions else { throw DrillError("the bucket has \(files) PDFs for \(versions) signed versions") }
  }
}
