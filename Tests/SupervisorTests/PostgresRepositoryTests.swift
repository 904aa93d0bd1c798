import OS
import ServiceKit
import Testing
import Topology

@testable import Supervisor

struct PostgresRepositoryTests {
  private static let dayMs = 86_400_000

  private func name(day: Int) -> PostgresRepository.Name {
    PostgresRepository.Name(madeMs: day * Self.dayMs, database: .max, isEncrypted: true)
  }

  @Test(arguments: [(2, 2_049, "0000000A0000000100000001"), (16, 511, "0000000A00000001000000FF")])
  func segmentsHaveTheNamesThatPostgresGivesThem(mebibytes: Int, number: Int, file: String) {
    var repository = PostgresRepository(name: name(day: 1), version: 15, timeline: 10, segmentBytes: mebibytes << 20)
    #expect(repository.file(ofSegment: number) == file)
    #expect(repository.segment(ofFile: file + "-1ace.lz4") == number)
    for other in [".partial-1ace.lz4", ".00000028.backup", "-1ace.lz4.pgbackrest.tmp"] {
      #expect(repository.segment(ofFile: file + other) == nil)
    }
    repository.timeline = 11
    #expect(repository.segment(ofFile: file) == nil)
  }

  @Test func aRepositoryStaysUntilItsSuccessorCoversTheWholePeriod() {
    let names = [0, 50, 60].map(name)
    let needed = [20, 80, 82, 900].map { PostgresRepository.oldestNeeded(of: names, nowMs: $0 * Self.dayMs) }
    #expect(needed == [nil, names[0], names[1], names[2]])
  }

  @Test(arguments: [(0, false, false), (60, false, true), (60, true, false)])
  func aLateFirstBackupIsAWarning(ageMinutes: Int, hasEnded: Bool, warns: Bool) throws {
    var repository = PostgresRepository(name: name(day: 1), version: 15, timeline: 1, segmentBytes: 2 << 20)
    repository.name.madeMs = EpochTime.nowMs - ageMinutes * 60_000
    repository.earliestMs = hasEnded ? EpochTime.nowMs : nil
    var state = PostgresBackup.State()
    state.repository = repository
    state.checkedMs = EpochTime.nowMs
    let backup = PostgresBackup(try temporaryFolder())
    try Files.makeFolder(backup.path)
    try Files.replace(backup.statePath, with: JSONCoding.encode(state))

    let text = "PostgreSQL's new commits have no backup until its full backup ends"
    let expected = warns ? [HealthFinding.warning("postgres-backup", text)] : []
    let found = backup.findings.filter { $0.text != nil }
    #expect(found == expected)
  }

  @Test(arguments: [
    ("2.38", 14, false), ("2.45", 15, true), ("2.45", 16, false), ("2.53", 17, false), ("2.53.1", 17, true),
    ("2.45", 18, false), ("2.55.0", 18, true), ("2.55.0", 20, false), ("3.0dev", 20, true),
  ])
  func pgBackRestMustKnowTheVersionOfPostgres(release: String, postgres: Int, fits: Bool) throws {
    let installed = try PgBackRestRelease("pgBackRest \(release)\n")
    let isAccepted = (try? installed.require(forPostgres: postgres)) != nil
    #expect(isAccepted == fits)
  }

  @Test func anErrorOfPgBackRestComesWithTheWarningThatHasItsCause() {
    let output = """
      WARN: no prior backup exists
      WARN: unable to check pg1: [VersionNotSupportedError] unexpected control version
            HINT: is this version of PostgreSQL supported?
      ERROR: [056]: unable to find primary cluster
      """
    let cause = "WARN: unable to check pg1: [VersionNotSupportedError] unexpected control version"
    #expect(OwnerCommand.cause(in: output) == cause + " ERROR: [056]: unable to find primary cluster")
  }

  @Test func aFolderThatWasRenamedIsNoRepository() {
    #expect(PostgresRepository.Name("\(name(day: 1))") == name(day: 1))
    #expect(PostgresRepository.Name("\(name(day: 1)).damaged") == nil)
  }
}
