import Testing

@testable import Catalog

struct CatalogRecordTests {
  private func record(_ name: String, _ version: UInt64, _ bytes: [UInt8] = [1]) -> CatalogRecord {
    CatalogRecord(name: name, version: version, bytes: bytes)
  }

  private func catalog(_ scope: RecordChange.Scope, _ records: [CatalogRecord]) -> Catalog {
    var catalog: Catalog = Catalog()
    _ = catalog.apply(.useRelease(Catalog.recordsRelease))
    for record in records { #expect(catalog.apply(.putRecords(RecordChange(scope, [record]))) == .done) }
    return catalog
  }

  @Test func regionsEndEqualInAnyOrder() {
    let all: [CatalogRecord] = [
      record("b", 1), record("a", 2, [7]), record("b", .max, []), record("a", 2, [3]), record("a", 1),
    ]
    for start in all.indices {
      let turned: [CatalogRecord] = Array(all[start...] + all[..<start])
      for order: [CatalogRecord] in [turned, turned.reversed()] {
        #expect(catalog(.shared, order).sharedRecords.records == [all[3], all[2]])
      }
    }
  }

  @Test func newsAreWhatTheOtherLacks() {
    let own: RecordSet = catalog(.shared, [record("a", 1), record("b", 2), record("c", 1)]).sharedRecords
    let other: RecordSet = catalog(.shared, [record("a", 5), record("b", 1)]).sharedRecords
    #expect(own.news(for: other, bytesMax: 1_000) == [record("b", 2), record("c", 1)])
    #expect(own.news(for: other, bytesMax: 1) == [record("b", 2)])
    #expect(own.news(for: own, bytesMax: 1_000).isEmpty)
  }

  @Test func aDeletedLocalRecordLeavesNothing() {
    let made: Catalog = catalog(.local, [record("a", 1), record("a", 2, [])])
    #expect(made.localRecords.records.isEmpty && made.sharedRecords.version == 0)
  }

  @Test func aLateOrOversizedChangeHasNoEffect() {
    var made: Catalog = catalog(.shared, [record("a", 1)])
    let before: Catalog = made
    let large: CatalogRecord = record("c", 1, [UInt8](repeating: 1, count: RecordSet.bytesMax))
    for change in [
      RecordChange(.shared, [record("b", 1)], expectedVersion: 0), RecordChange(.shared, [record("b", 1), large]),
    ] {
      #expect(made.apply(.putRecords(change)) == .recordsRefused)
    }
    #expect(made == before)
  }

  @Test func recordsAreReadBackAndWaitForTheirRelease() throws {
    let command: CatalogCommand = .putRecords(RecordChange(.shared, [record("a", .max)], expectedVersion: 0))
    var made: Catalog = catalog(.local, [record("l", 3)])
    #expect(made.apply(command) == .done)
    #expect(try CatalogCommand(command.encode()) == command)
    #expect(try Catalog(made.encode()) == made)
    #expect(try CatalogOutcome(CatalogOutcome.recordsRefused.encode()) == .recordsRefused)
  }
}
