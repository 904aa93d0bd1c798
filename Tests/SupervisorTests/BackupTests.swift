import Items
import Testing

@testable import Client
@testable import Restoring

struct BackupTests {
  private func copy(
    _ id: String, _ times: ClosedRange<Int>, in region: String = "us", _ change: (inout ArchivedCopy) -> Void = { _ in }
  )
    -> ArchivedCopy
  {
    var copy: ArchivedCopy = ArchivedCopy(
      region: region, table: "t", id: id, earliest: BackupTime(milliseconds: times.lowerBound),
      latest: BackupTime(milliseconds: times.upperBound))
    change(&copy)
    return copy
  }

  private func chosen(_ copies: ArchivedCopy..., at time: Int? = nil) -> [String] {
    ArchivedCopy.choose(among: copies, at: time.map { BackupTime(milliseconds: $0) }).map(\.id)
  }

  @Test func theNewestCopyOfATableCountsUnlessItWasDeleted() {
    let (old, new): (ArchivedCopy, ArchivedCopy) = (copy("old", 1...5), copy("new", 7...9) { $0.isDeleted = true })
    let backup: ArchivedCopy = copy("backup", 6...6) { $0.isBackup = true }
    #expect(chosen(old, backup) == ["backup"])
    #expect(chosen(old, backup, new) == [])
    #expect(chosen(old, backup, new, at: 8) == ["new"])
    #expect(chosen(old, backup, new, at: 3) == ["old"])
    #expect(chosen(old, backup, new, at: 0) == [])
  }

  @Test func aBackupCountsOnlyUntilItsTableWasDeleted() {
    let backup: ArchivedCopy = copy("backup", 3...3) {
      $0.isBackup = true
      $0.tableDeleted = BackupTime(milliseconds: 6)
    }
    #expect(chosen(backup) == [] && chosen(backup, at: 6) == [])
    #expect(chosen(backup, at: 5) == ["backup"])
    #expect(chosen(backup, copy("again", 7...9)) == ["again"])
  }

  @Test func recoveryThatWasSwitchedOffCountsOnlyForItsOwnTime() {
    let off: ArchivedCopy = copy("off", 1...5) { $0.isSwitchedOff = true }
    #expect(chosen(off) == [] && chosen(off, at: 3) == ["off"])
  }

  @Test func aTableThatIsLeftOutIsNamedWithTheCause() {
    func reasons(_ copies: ArchivedCopy..., at time: Int? = nil) -> String {
      let time: BackupTime? = time.map { BackupTime(milliseconds: $0) }
      let chosen: [ArchivedCopy] = ArchivedCopy.choose(among: copies, at: time).filter { !$0.isBackup }
      return OmittedTable.all(among: copies, chosen: chosen, at: time).map { "\($0.region): \($0.reason)" }.joined()
    }
    let deleted: ArchivedCopy = copy("deleted", 2...5) { $0.isDeleted = true }
    #expect(reasons(deleted).hasPrefix("us: it was deleted"))
    #expect(reasons(deleted, at: 3).isEmpty && reasons(deleted, copy("new", 6...9)).isEmpty)
    #expect(reasons(deleted, at: 1).contains("only later copies"))
    #expect(reasons(deleted, copy("off", 6...9) { $0.isSwitchedOff = true }).contains("switched off"))
    #expect(reasons(copy("backup", 6...6) { $0.isBackup = true }).contains("--recovery-only"))
    #expect(reasons(copy("home", 1...5) { $0.replicas = ["eu"] }, copy("newer", 1...6, in: "eu")).isEmpty)
  }

  @Test func onlyTheCommandOfAnOmittedTableNamesTheFolder() {
    func line(_ copies: ArchivedCopy...) -> String {
      var recovery = TableRecovery()
      recovery.dataFlag = " --data d"
      var report = RecoveryReport(of: recovery)
      report.omitted = OmittedTable.all(among: copies, chosen: [], at: nil)
      #expect(report.json.contains("--data d") == report.text.contains("--data d"))
      return String(report.text.prefix { $0 != "\n" })
    }
    let deleted = copy("deleted", 2...5) { $0.isDeleted = true }
    let saved = line(deleted, copy("backup", 3...3) { $0.isBackup = true })
    #expect(saved.contains("not in the archive. For the old one: gantry backup restore --region us --backup arn:"))
    #expect(saved.hasSuffix(" --to t.old --data d"))
    #expect(line(deleted).hasSuffix("not in the archive. It has no backup."))
  }

  @Test func aListIsReadToItsLastPage() async throws {
    let names: [String] = try await AnswerPages.tableNames { (start: JSONValue) -> JSONValue in
      guard start == .null else { return .members(["TableNames": .array([start, .text("last")])]) }
      return .members(["TableNames": .array([.text("first")]), "LastEvaluatedTableName": .text("mark")])
    }
    #expect(names == ["first", "mark", "last"])
  }

  @Test func replicasAreRestoredOnceFromACopyThatLacksNothing() {
    let home: ArchivedCopy = copy("home", 1...5) { $0.replicas = ["eu"] }
    #expect(chosen(home, copy("newer", 1...6, in: "eu")) == ["newer"])
    #expect(chosen(home, copy("masked", 1...6, in: "eu") { $0.isMasked = true }) == ["home"])
    #expect(chosen(home, copy("namesake", 1...6, in: "ap")) == ["namesake", "home"])
  }

  @Test(arguments: [
    "2026-03-01T14:30:05", "2026-03-01 14:30:05Z", "2026-03-01T15:30:05.000+01:00", "2026-03-01T09:00:05-0530",
    "1772375405", "90s",
  ])
  func aTimeIsRead(text: String) {
    let time: BackupTime? = BackupTime(text, now: BackupTime(milliseconds: 1_772_375_495_000))
    #expect(time?.description == "2026-03-01T14:30:05Z")
  }

  @Test(arguments: ["", "2026-03-01", "2026-02-30T10:00", "2026-03-01T24:00", "2026-03-01T10:00+1", "nan", "-5", "5x"])
  func aWrongTimeIsRefused(text: String) { #expect(BackupTime(text) == nil) }
}
