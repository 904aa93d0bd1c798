internal import Admin
internal import Client
internal import DepartmentKit
internal import Environment
internal import ImageKit
internal import OS
internal import ObjectStores
internal import Senders
internal import Settings

/// Exams of a synthetic day: an order, its study, and the message that bills it.
actor StudyTraffic: SideTraffic {
  static let name = "studies"
  static let expectations = [Expectation.Kind.lostInstances, .studiesCountedOnce, .chargedOnce]
  static let roles = [ImagingService.role, "documents", GatewayService.role, "sink"]
  private static let lanes = 4
  private static let seed: UInt32 = 2
  private static let repeatEvery = 3

  private let site: TrafficSite
  private let gateway: HostPort
  private let scanner: SyntheticScanner
  /// Each visit then goes on to its report and its discharge.
  private let hasReports: Bool
  private(set) var tally = StudyTally()
  /// A month ago, so that no visit lies in the future.
  private var nextVisit = EpochTime.nowMs / 60_000 - 30 * 24 * 60
  private var (isDraining, hasEnded) = (false, false)

  init(_ site: TrafficSite) throws {
    let hl7 = try site.endpoint(of: GatewayService.role)
    (self.site, gateway) = (site, HostPort(host: hl7.host, port: hl7.port))
    hasReports = site.drill.asks(.journeysComplete)
    scanner = try site.scanner()
  }

  func run() async {
    await withDiscardingTaskGroup { group in
      for _ in 0..<Self.lanes { group.addTask { await self.work() } }
    }
    hasEnded = true
  }

  /// Lets the exams end that have begun.
  func drain() async {
    isDraining = true
    try? await TrafficSite.retrying { guard await hasEnded else { throw DrillError("an exam goes on") } }
  }

  func look() async -> TrafficFinding {
    do { for name in tally.exams.keys { try await check(name) } } catch { tally.imagesFailure = "\(error)" }
    do {
      let expected = MirroredStudies.expected(of: tally.exams.values)
      tally.rows = try await MirroredStudies.read(site.mirror().postgres, awaiting: expected)
    } catch { tally.mirrorFailure = "\(error)" }
    return tally.finding
  }

  func correct(_ exam: StudyTally.Exam) async {
    let correction = SyntheticDay.correction(ofVisit: exam.visit, seed: Self.seed)
    do { try await deliver([correction]) } catch { tally.sendingFailure = tally.sendingFailure ?? "\(error)" }
    if let report = correction.report { tally.exams[exam.study.name]?.reports.append(report) }
  }

  /// A study is repeated a few exams later, when its dose and its charge are on their way to PostgreSQL.
  private func work() async {
    var recent: [SyntheticStudy] = []
    while !isDraining, !Task.isCancelled {
      let next = ContinuousClock.now + .milliseconds(hasReports ? 2_000 : 500)
      do {
        if let study = try await examine() { recent.append(study) }
        if recent.count == Self.repeatEvery { try await sendAgain(exchange(&recent, with: [])[0]) }
      } catch { tally.sendingFailure = tally.sendingFailure ?? "\(error)" }
      try? await TaskTimer.sleep(until: next)
    }
  }

  /// Nil if the visit has no exam.
  private func examine() async throws -> SyntheticStudy? {
    nextVisit += 1
    let messages = SyntheticDay.visit(nextVisit, seed: Self.seed)
    guard let start = messages.firstIndex(where: { $0.study != nil }), let study = messages[start].study else {
      return nil
    }
    try await deliver(Array(messages[..<start]))
    tally.exams[study.name] = .init(study: study, visit: messages[start].visit)
    for instance in study.instances { try await store(instance, of: study.name) }
    try await deliver(messages[start...].filter { hasReports || $0.orderStatus != nil })
    if hasReports { tally.exams[study.name]?.reports = messages.compactMap(\.report) }
    return study
  }

  /// A repeat would hide a loss, so the study is read first.
  private func sendAgain(_ study: SyntheticStudy) async throws {
    try await check(study.name)
    var copy = study
    if site.drill.load.renumbersRepeats { copy.name += "R" }
    for instance in copy.instances + [copy.doseReport(number: 2)].compactMap(\.self) {
      try await store(instance, of: copy.name)
    }
    tally.exams[study.name]?.isRepeated = true
  }

  private nonisolated func deliver(_ messages: [SyntheticMessage]) async throws {
    let client = try MLLPClient(gateway, authorities: site.view.authorities)
    for message in messages {
      let answer = try await client.deliver(message.bytes) { _ in }
      guard answer.isAccepted else {
        throw DrillError("\(answer.controlID) was answered \(answer.code): \(answer.text)")
      }
    }
  }

  private func store(_ instance: SyntheticInstance, of name: String) async throws {
    do { try await scanner.send(instance) } catch let error where !(error is SyntheticScanner.Refusal) {
      if (error as? TransportFailure)?.code != .connect { tally.interrupted += 1 }
      try await TrafficSite.retrying { try await scanner.send(instance) }
    }
    tally.exams[name]?.acknowledged[instance.uid] = instance
  }

  private func check(_ name: String) async throws {
    guard let exam = tally.exams[name] else { return }
    let found = try await TrafficSite.retrying { try await RetrievedStudy(exam, from: scanner.client) }
    tally.lost.formUnion(found.lost)
    if !found.isListedOnce { tally.miscounted.insert(exam.study.uid) }
  }
}
