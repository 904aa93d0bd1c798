import Items
import Synchronization
import Testing

@testable import Records

/// Passes so many commits on, and then fails as a killed process would.
private final class DyingRecords: RecordStore {
  struct Death: Error {}

  private let store: MemoryRecords
  private let commitsLeft: Atomic<Int>

  init(_ store: MemoryRecords, after commits: Int) {
    self.store = store
    commitsLeft = Atomic(commits)
  }

  func get(_ key: RecordKey) -> AttributeMap? { store.get(key) }

  func get(some keys: Set<RecordKey>) -> [RecordKey: AttributeMap?] { store.get(some: keys) }

  func page(of partition: String?, after start: RecordKey?, limit: Int, filter: RecordFilter?)
    -> (items: [AttributeMap], next: RecordKey?)
  {
    store.page(of: partition, after: start, limit: limit, filter: filter)
  }

  func commit(_ writes: [GuardedWrite]) throws {
    guard commitsLeft.subtract(1, ordering: .relaxed).newValue >= 0 else { throw Death() }
    try store.commit(writes)
  }
}

struct ErasureTests {
  private let department = Department()
  private let erased = Department.Visitor(number: "E1", family: "Erasmus")
  private let merged = Department.Visitor(number: "E2", family: "Erasmus")
  private let other = Department.Visitor(number: "K1")

  private var lookup: ErasureLookup { ErasureLookup(department.table) }

  /// Without the receipts and the marks of erased charts.
  private var items: [RecordKey: MemoryRecords.Attributes] {
    department.store.items.withLock { $0 }.filter { key, _ in
      !key.partition.hasPrefix("MESSAGE#") && !key.partition.hasPrefix("ERASED#")
    }
  }

  private func examine(_ visitor: Department.Visitor, _ order: String) async throws {
    try await department.send("ADT^A04", visitor)
    try await department.order(order, for: visitor)
    try await department.scan(order, of: visitor)
    try await department.report(order, for: visitor, "Torn.")
  }

  /// Returns the table as it was before the erased patient came.
  private func fill() async throws -> [RecordKey: MemoryRecords.Attributes] {
    try await examine(other, "1")
    try await department.scan("91", of: other)
    try await department.send("ADT^A29", other)
    let before = items
    try await examine(erased, "2")
    try await examine(merged, "3")
    try await department.send("ADT^A40", erased, "MRG|E2^^^WARD^MR")
    try await department.scan("92", of: erased)
    try await department.scan("93", of: merged)
    let refusal = try await department.send("ADT^A29", erased)
    #expect(refusal.first?.contains("gantry patient erase") == true)
    return before
  }

  private func refusal(_ find: () async throws -> PatientErasure) async -> String {
    do { return "found \(try await find().patient)" } catch { return "\(error)" }
  }

  @Test func anErasureThatDiesAtAnyCommitIsFinishedByTheSameNumber() async throws {
    let before = try await fill()
    let full = department.store.items.withLock { $0 }
    for commits in 0... {
      department.store.items.withLock { $0 = full }
      let patient = try await lookup.find(number: "E1", authority: nil).patient
      let dying = PatientErasure(of: patient, in: RecordTable(DyingRecords(department.store, after: commits)))
      let hasEnded = (try? await dying.run()) != nil
      #expect(try await lookup.unfinished().count == (commits == 0 || hasEnded ? 0 : 1))
      let job = department.store.items.withLock { $0[ErasureJob.key(patient)] } ?? [:]
      #expect(job.values.allSatisfy { $0 != .text("E1") && $0 != .text("Erasmus") })
      if !hasEnded { try await lookup.find(number: "E1", authority: "WARD").run() }
      #expect(items == before, "after \(commits) commits")
      if hasEnded { break }
    }
  }

  @Test func aMessageAtAnyMomentOfTheErasureBeginsANewPatientThatStays() async throws {
    _ = try await fill()
    let full = department.store.items.withLock { $0 }
    let patient = try await lookup.find(number: "E1", authority: nil).patient
    for commits in 1... {
      department.store.items.withLock { $0 = full }
      let dying = PatientErasure(of: patient, in: RecordTable(DyingRecords(department.store, after: commits)))
      let hasEnded = (try? await dying.run()) != nil
      try await examine(erased, "4")
      if !hasEnded { try await lookup.find(number: "E1", authority: nil).run() }
      let new = try #require(department.patient("E1"))
      #expect(new.patientID != patient && new.mrn == "E1" && department.all(Patient.self).count == 2)
      #expect(department.all(StudyImages.self).count == 2 && department.order("4")?.patientID == new.patientID)
      #expect(try await lookup.find(number: "E1", authority: nil).patient == new.patientID)
      if hasEnded { break }
    }
  }

  @Test func aStudyThatIsReportedAgainDuringTheErasureGoesToo() async throws {
    let before = try await fill()
    let erasure = try await lookup.find(number: "E1", authority: nil)
    try await erasure.begin()
    var isSent = false
    try await erasure.eraseCharts { _ in
      []
    } ledger: { _ in
      if !isSent { try await department.scan("2", of: erased, series: 2) }
      isSent = true
    }
    try await erasure.finish()
    #expect(items == before)
  }

  @Test func aStudyThatJoinsAfterTheSurveyIsThePatientsUntilItsOrderMoves() async throws {
    try await department.send("ADT^A04", other)
    try await department.order("2", for: erased)
    let erasure = try await lookup.find(number: "E1", authority: nil)
    let survey = try await erasure.survey()
    try await department.scan("2", of: erased)
    let uid = try #require(department.all(StudyImages.self).first?.dicomStudyUid)
    #expect(survey.studies.isEmpty)
    #expect(try await erasure.claim(onStudy: uid, by: survey.charts, isSurveyed: false) == .own)
    try await department.move("2", from: erased, to: other)
    #expect(try await erasure.claim(onStudy: uid, by: survey.charts, isSurveyed: true) == .otherChart)
  }

  /// Erases the patient E1, and returns what the archive would list.
  private func listedErasure() async throws -> ErasureEntry {
    let erasure = try await lookup.find(number: "E1", authority: nil)
    let survey = try await erasure.survey()
    try await erasure.begin()
    var entry = try await ErasureEntry(of: erasure, survey)
    let last = try await erasure.eraseCharts(files: { _ in [] }, ledger: { _ in })
    entry.complete(with: last)
    try await erasure.finish()
    return try ErasureEntry(bytes: entry.bytes)
  }

  private func replay(_ entry: ErasureEntry) async throws {
    for erasure in try await RepeatedErasures([entry], in: department.table).begin() { try await erasure.run() }
  }

  @Test func aListedErasureIsRepeatedInEveryEarlierStateOfTheTable() async throws {
    try await examine(other, "1")
    let before = items
    var states = [department.store.items.withLock { $0 }]
    func remember() { states.append(department.store.items.withLock { $0 }) }
    try await department.scan("92", of: erased)
    remember()
    try await examine(erased, "2")
    try await examine(merged, "3")
    remember()
    try await department.send("ADT^A40", erased, "MRG|E2^^^WARD^MR")
    remember()
    let entry = try await listedErasure()
    #expect(!String(decoding: entry.bytes, as: UTF8.self).contains("Erasmus"))
    for (number, state) in states.enumerated() {
      department.store.items.withLock { $0 = state }
      try await replay(entry)
      #expect(items == before, "state \(number)")
      // A new patient with the same number gets another id, and outlasts the next restore.
      try await department.send("ADT^A04", erased)
      try await replay(entry)
      #expect(department.patient("E1").map { entry.charts.contains($0.patientID) } == false, "state \(number)")
    }
  }

  @Test func aLaterPatientWithAnErasedIDStays() async throws {
    try await department.send("ADT^A04", erased)
    var state = department.store.items.withLock { $0 }
    let entry = try await listedErasure()
    state[Patient.key(entry.patient)]?["createdAt"] = .text("9999-01-01T00:00:00Z")
    department.store.items.withLock { $0 = state }
    try await replay(entry)
    #expect(department.patient("E1")?.patientID == entry.patient)
    #expect(try await RepeatedErasures([entry], in: department.table).leftovers().survey.charts.isEmpty)
  }

  @Test func aRetiredOrAmbiguousNumberIsRefused() async throws {
    _ = try await fill()
    let survivor = try #require(department.patient("E1")).patientID
    let old = try #require(department.patient("E2")).patientID
    #expect(await refusal { try await lookup.find(number: "E2", authority: nil) }.hasSuffix("--id \(survivor)"))
    #expect(await refusal { try await lookup.find(id: old) }.hasSuffix("--id \(survivor)"))
    #expect(await refusal { try await lookup.find(number: "E1", authority: "LAB") } == "no patient has this number")
    try await department.send("ADT^A04", Department.Visitor(number: "E1^^^LAB^MR~X", family: "Birch"))
    #expect(await refusal { try await lookup.find(number: "E1", authority: nil) }.hasPrefix("several patients"))
    try await lookup.find(number: "E1", authority: "WARD").run()
    #expect(department.all(Patient.self).compactMap(\.lastName).sorted() == ["Alder", "Birch"])
    #expect(try await lookup.find(id: old).survey().charts == [old, survivor])
  }

  @Test func whatMayBeAnotherPatientsIsListedAndStays() async throws {
    try await examine(erased, "2")
    try await examine(other, "1")
    try await department.move("2", from: erased, to: other)
    try await department.scan("91", of: Department.Visitor(number: "E1", family: "Birch"))
    try await department.send("ADT^A29", Department.Visitor(number: "E1", family: "Birch"))
    try await department.send("ADT^A39", other, "MRG|E1^^^WARD^MR")
    let erasure = try await lookup.find(number: "E1", authority: nil)
    let survey = try await erasure.survey()
    #expect(survey.studies.isEmpty && survey.messages.isEmpty && survey.listedOrders.isEmpty)
    #expect([survey.movedStudies.count, survey.doubtfulStudies.count, survey.doubtfulMessages.count] == [1, 1, 2])
    let kept = items.filter { !survey.items.contains($0.key) && !survey.pointers.contains($0.key) }
    try await erasure.run()
    #expect(items == kept)
  }
}
