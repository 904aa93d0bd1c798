import Admin
import Items
import Senders
import Settings
import Testing
import Topology

@testable import Drills

struct SideTrafficTests {
  /// Nil: not measured.
  private func holds(_ finding: TrafficFinding, _ kind: Drills.Expectation.Kind, _ bound: Double = 1) -> Bool? {
    finding.judge(Drills.Expectation(kind, bound))?.isHeld
  }

  @Test func anUnknownWriteShowsTheOldOrTheNewBytes() {
    let (old, new) = (DocumentTally.Version(number: 1, size: 9), DocumentTally.Version(number: 2, size: 9))
    let found = [nil, old.bytes, new.bytes, Array(new.bytes.dropLast())]
    #expect(found.map(DocumentTally.Document(acknowledged: new).allows) == [false, false, true, false])
    #expect(found.map(DocumentTally.Document(acknowledged: old, unknown: new).allows) == [false, true, true, false])
    #expect(found.map(DocumentTally.Document(unknown: new).allows) == [true, false, true, false])
  }

  @Test func studiesNeedRepeatsAndEachRowOnce() {
    func verdicts(_ change: (inout StudyTally) -> Void) -> [Bool?] {
      var tally = StudyTally()
      let studies = SyntheticDay(seed: 1, startMs: 0).prefix(400).compactMap(\.study)
      for study in studies { tally.exams[study.name] = .init(study: study, isRepeated: true) }
      tally.interrupted = 1
      tally.rows = MirroredStudies.expected(of: tally.exams.values)
      change(&tally)
      return StudyTraffic.expectations.map { holds(tally.finding, $0, 0) }
    }
    #expect(verdicts { _ in } == [true, true, true])
    #expect(verdicts { $0 = StudyTally() } == [nil, nil, nil])
    #expect(verdicts { $0.interrupted = 0 } == [nil, nil, nil])
    #expect(verdicts { $0.lost = ["2.25.1"] } == [false, true, true])
    #expect(verdicts { $0.rows[.doses]?.removeLast() } == [true, false, true])
    for kind in [MirroredStudies.contrasts, .proposals, .ledger] {
      #expect(verdicts { $0.rows[kind] = $0.rows[kind].map { $0 + $0.prefix(1) } } == [true, true, false])
    }
  }

  @Test func journeysNeedPatientsCodesAndWithdrawals() {
    func verdict(_ change: (inout JourneyTally) -> Void) -> Bool? {
      var tally = JourneyTally()
      (tally.patients, tally.conditions, tally.withdrawn) = (JourneyTally.patientsMin, 1, 1)
      change(&tally)
      return holds(tally.finding, .journeysComplete)
    }
    #expect(verdict { _ in } == true)
    for count in [\JourneyTally.patients, \.conditions, \.withdrawn] {
      #expect(verdict { $0[keyPath: count] -= 1 } == nil)
    }
    #expect(verdict { ($0.patients, $0.flaws) = (0, ["a": "was not read"]) } == false)
    #expect(verdict { $0.wrongTotal = "one too many" } == false)
  }

  @Test func onlyAnUnknownTransactionMayBeAbsent() {
    func resources(of bundle: DrillBundle) -> [JSONValue] {
      bundle.transaction.values(at: "entry.resource").enumerated().map {
        $1.setting(["id": .text("\($0)"), "focus": .members(["reference": .text("Observation/0")])])
      }
    }
    var before = BundleTally()
    (before.acknowledged, before.unknown) = (Set(1...11), [12])
    #expect(holds(before.finding, .bundlesAtomic) == nil)
    for bundle in (1...10).map(DrillBundle.init) { before.note(resources(of: bundle), of: bundle) }
    func verdicts(finding counts: Int...) -> [Bool?] {
      [11, 12].map(DrillBundle.init).map { bundle in
        var tally = before
        for count in counts { tally.note(Array(resources(of: bundle).prefix(count)), of: bundle) }
        return holds(tally.finding, .bundlesAtomic)
      }
    }
    #expect(verdicts(finding: .max) == [true, true])
    #expect(verdicts(finding: 0, .max) == [false, true])
    #expect(verdicts(finding: .max, 0) == [false, false])
    #expect(verdicts(finding: 100, .max) == [false, false])
  }

  @Test func documentsNeedMovesAndInterruptedWrites() {
    func verdict(_ change: (inout DocumentTally) -> Void) -> Bool? {
      var tally = DocumentTally()
      (tally.overwrites, tally.multipart, tally.unknown, tally.moved, tally.restored) = (1, 1, 1, ["a"], ["a"])
      change(&tally)
      return holds(tally.finding, .documentsIntact)
    }
    #expect(verdict { _ in } == true)
    #expect(verdict { $0.moved = [] } == nil)
    #expect(verdict { $0.unknown = 0 } == nil)
    #expect(verdict { $0.multipart = 0 } == nil)
    #expect(verdict { ($0.moved, $0.flaws) = ([], ["a": "is gone"]) } == false)
  }

  @Test func commitsNeedEachFailover() {
    var tally = CommitTally(failoversMin: 2)
    func finding(from first: Int = 1, endMs: Int = 900) -> TrafficFinding {
      tally.finding(stored: .success(Set(first...300)), endMs: endMs)
    }
    for number in 1...200 { tally.acknowledge(number, by: number < 50 ? "a" : "b", atMs: number) }
    #expect(holds(finding(), .lostCommits, 0) == nil)
    #expect(holds(finding(from: 2), .lostCommits, 0) == false)
    tally.acknowledge(201, by: "a", atMs: 900)
    #expect(holds(finding(), .lostCommits, 0) == true)
    #expect(holds(tally.finding(stored: .failure(DrillError("down")), endMs: 900), .lostCommits, 0) == false)
    #expect([699, 700].map { holds(finding(), .commitGapMsMax, $0) } == [false, true])
    #expect(holds(finding(endMs: 1_601), .commitGapMsMax, 700) == false)
    tally.fail()
    #expect(holds(finding(), .commitGapMsMax, 60_000) == false)
  }

  @Test func aLookupMayTrailPostgreSQLOnlyBriefly() {
    func verdict(of version: Int, after seconds: Int, isCached: Bool = true, failures: Int = 1) -> Bool? {
      var tally = LookupTally()
      let start = ContinuousClock.now
      tally.written["a"] = [0, 1]
      tally.noteMirrored(1, of: "a", at: start)
      tally.noteAnswer(version, of: "a", isCached: isCached, asked: start + .seconds(seconds))
      for _ in 1...100 { tally.noteAnswer(1, of: "a", isCached: false, asked: start + .seconds(9)) }
      return holds(tally.finding(cacheFailures: failures), .lookupsCorrect)
    }
    #expect(verdict(of: 0, after: 1) == true)
    #expect(verdict(of: 0, after: 2) == false)
    #expect(verdict(of: 2, after: 1) == false)
    #expect(verdict(of: 1, after: 1, isCached: false) == nil)
    #expect(verdict(of: 1, after: 1, failures: 0) == nil)
  }

  @Test(arguments: [
    "documents_intact: true", "lost_commits: 0", "commit_gap_ms_max: 9", "lookups_correct: true", "charged_once: true",
    "journeys_complete: true", "bundles_atomic: true",
  ])
  func trafficNeedsItsServices(expectation: String) throws {
    let drill = try Drill.parse(
      "title: a\nload: {duration: 9s}\ntimeline: [{at: 1s, fault: kill}]\nexpect: {\(expectation)}\n", source: "test")
    let targets = DrillTargets(try Topology.load("ha"))
    let error = #expect(throws: SettingsError.self) { try targets.check(drill) }
    #expect(error?.description.contains("which the topology ha lacks") == true)
  }

  @Test func thePrimaryIsCutFromItsPeers() throws {
    let processes = [("n1", "node"), ("pg1", "patroni"), ("pg2", "patroni"), ("etcd1", "etcd")].map { name, role in
      var process = ClusterView.Process(name: name, kind: role == "node" ? .node : .other, address: "", dataDir: "")
      process.role = role
      return process
    }
    var view = ClusterView(region: "a", processes: processes, leaders: [], obstacles: [])
    let cut = Partition(groups: [["primary"], ["others"]])
    #expect(throws: DrillError.self) { try cut.resolved(in: view) }
    view.primary = "pg2"
    #expect(try cut.resolved(in: view).groups == [["pg2"], ["pg1", "etcd1"]])
  }
}
