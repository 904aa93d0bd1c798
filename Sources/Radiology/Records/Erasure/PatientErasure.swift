internal import Client
internal import HL7
internal import OS
internal import Tables

/// Removes a patient from the table, with all charts that were merged into it. Every step may be repeated.
///
/// The first transaction closes the chart, so a later message begins a new patient. The profiles go last, because they tell
/// which studies and kept messages are the patient's. Only an ``ErasedChart`` stays for each. Receipts stay too: they name
/// nobody, and keep a repeated message from bringing the patient back.
package struct PatientErasure: Sendable {
  /// Whose a study is, as far as the table tells.
  package enum StudyClaim {
    case own
    /// Another patient's chart has it.
    case otherChart
    /// It waits for review with the numbers of somebody else.
    case disputed
    /// Only its series can tell.
    case unclaimed
  }

  /// The ids of what is known to be the patient's, although no chart leads to it.
  struct Strays {
    var studies: [String] = []
    var messages: [String] = []

    var isEmpty: Bool { studies.isEmpty && messages.isEmpty }
  }

  /// A transaction takes 4 MB, and a guard repeats its item.
  private static let deletesMax = 5
  private static let pointersMax = 90
  private static let attemptsMax = 20
  private static let passesMax = 5

  /// The id of a patient that was not merged into another.
  package let patient: String
  let table: RecordTable

  package init(of patient: String, in table: RecordTable) {
    self.patient = patient
    self.table = table
  }

  /// The whole erasure, where no other store has the patient. After a failure, call it again.
  package func run() async throws {
    try await begin()
    try await eraseCharts(files: { _ in [] }, ledger: { _ in })
    try await finish()
  }

  /// Changes nothing.
  package func survey() async throws -> ErasureSurvey { try await ErasureScan.survey(of: self) }

  package func person(in charts: Set<String>) async throws -> ErasedPerson {
    var profiles: [Patient] = []
    for chart in charts.sorted() { profiles.append(Patient(try await table.get(Patient.key(chart)))) }
    return ErasedPerson(profiles)
  }

  /// A study may have joined a chart since the survey, also the patient's own.
  ///
  /// - Parameter isSurveyed: whether the survey has given it to the patient.
  package func claim(onStudy uid: String, by charts: Set<String>, isSurveyed: Bool) async throws -> StudyClaim {
    let id = RecordKey.digest([uid])
    let study = ImagingStudy(try await table.get(ImagingStudy.key(id)))
    if let chart = study.leadsTo, !charts.contains(chart) { return .otherChart }
    if isSurveyed { return .own }
    if study.leadsTo == nil { return study.awaitsChart(outside: charts) ? .disputed : .unclaimed }
    for chart in charts where try await table.get(StudyImages.key(id, of: chart)).exists { return .own }
    // Its order has moved, and an earlier release has left the link.
    return .otherChart
  }

  /// Call it with the ids of studies before their series are deleted.
  ///
  /// - Parameters:
  ///   - whole: these lose all series. The mirror's purge and restores must know them.
  ///   - shared: these keep somebody else's series, which a second attempt must not take for the patient's.
  package func noteStudies(whole: Set<String>, shared: Set<String>) async throws {
    try await edit([ErasureJob.key(patient)]) { item in
      let job = ErasureJob(item)
      guard job.exists else { return }
      job.add(whole, to: \.studies)
      job.studies.removeAll { shared.contains($0.id ?? "") }
    }
  }

  /// What has come since may be a new patient's. Nil before ``begin()``.
  package func startedAt() async throws -> String? { try await job().startedAt }

  /// Writes the job and closes the chart.
  package func begin() async throws { try await begin(at: HL7Time.now.preciseISO, adding: Strays()) }

  func begin(at time: String, adding strays: Strays) async throws {
    try await retrying {
      let profiles = try await PatientIndex(set: WorkingSet(table)).follow(patient).profiles
      guard profiles.count == 1 else {
        throw CommandError("this patient was merged into \(profiles[profiles.count - 1].patientID) meanwhile")
      }
      let profile = profiles[0]
      let charts = try await knownCharts()
      let job = try await job()
      job.entityType = "ERASURE"
      job.startedAt = job.startedAt ?? time
      job.add(strays.studies, to: \.studies)
      job.add(strays.messages, to: \.messages)
      job.add(charts, to: \.charts)
      job.add(profile.presentNumbers.map { job.digest(of: $0.number, authority: $0.authority) }, to: \.numbers)
      if profile.exists { profile.isBeingErased = true }
      // A new patient with this number can then have it as its `mrn` at once.
      let claims = [profile.mrn, profile.recordNumber].compactMap { $0.map(RecordKey.init(mrn:)) }
      var pointers: [RecordItem] = []
      for key in Set(claims + profile.knownIdentifiers.flatMap(\.keys)).prefix(Self.pointersMax) {
        pointers.append(try await table.get(key))
      }
      for pointer in pointers { PatientPointer(pointer).forget(charts) }
      try await table.commit([job.item, profile.item] + pointers.filter(\.isChanged))
    }
  }

  /// Removes every item of the patient but the job. It looks again until it finds none, since images may still arrive.
  ///
  /// - Parameters:
  ///   - files: deletes documents and images, while their items still name them. It returns the ids of the studies that keep
  ///     series of somebody else.
  ///   - ledger: runs when the charts no longer change, and before their items go.
  /// - Returns: the last survey, which has what stays.
  @discardableResult
  package func eraseCharts(
    files: (ErasureSurvey) async throws -> Set<String>, ledger: (ErasureSurvey) async throws -> Void
  ) async throws -> ErasureSurvey {
    for pass in 0..<Self.passesMax {
      let survey = try await survey()
      if pass > 0, survey.hasOnlyProfiles {
        try await removeProfiles(of: survey)
        return survey
      }
      try await note(survey)
      try await removeReferences(of: survey)
      let shared = try await files(survey)
      for id in shared.sorted() { try await release(study: id, from: survey.charts) }
      for id in Set(survey.studies.keys).subtracting(shared).sorted() {
        try await removeStudy(id, joinedTo: survey.charts)
      }
      try await ledger(survey)
      for chart in survey.charts.sorted() {
        // The next pass deletes the file of a document that is new.
        try await removeItems(in: RecordKey.partition(of: chart)) {
          $0.sort != RecordKey.profileSort && ($0.kind != .document || survey.items.contains($0))
        }
      }
    }
    throw CommandError("images or another application keep adding to this patient; stop them")
  }

  /// Call it when no store has the patient any more.
  package func finish() async throws { try await edit([ErasureJob.key(patient)]) { $0.delete() } }

  func job() async throws -> ErasureJob { ErasureJob(try await table.get(ErasureJob.key(patient))) }

  /// Those that can be found without a scan. Another application may have given the id of a merged chart to somebody else.
  func knownCharts() async throws -> Set<String> {
    let profile = Patient(try await table.get(Patient.key(patient)))
    let erased = ErasedChart(try await table.get(ErasedChart.key(patient)))
    let listed = try await job().ids(in: \.charts)
      .union(profile.absorbed.compactMap { $0.patientId } + erased.charts.compactMap { $0.id } + [patient])
    var charts: Set = [patient]
    for chart in listed {
      let merged = Patient(try await table.get(Patient.key(chart)))
      if merged.mergedInto.map(listed.contains) ?? !merged.exists { charts.insert(chart) }
    }
    return charts
  }

  private func note(_ survey: ErasureSurvey) async throws {
    try await edit([ErasureJob.key(patient)]) { item in
      let job = ErasureJob(item)
      job.add(survey.charts, to: \.charts)
      job.add(survey.studyIDs, to: \.studies)
      job.add(survey.messageIDs, to: \.messages)
    }
  }

  private func removeReferences(of survey: ErasureSurvey) async throws {
    for key in survey.notes where key.partition == StudyReview.partition {
      try await table.changeStep { try await StepDoubt(at: key, in: $0).close() }
    }
    try await edit(survey.pointers) { PatientPointer($0).forget(survey.charts) }
    try await edit(survey.listedOrders.keys) { item in
      let list = OrderList(item)
      list.orders.removeAll { survey.listedOrders[item.key]?.contains($0.orderId ?? "") == true }
      if list.orders.isEmpty, list.waitingStudies == 0 { list.delete() }
    }
    try await edit(survey.notes.union(survey.messages.map(KeptMessage.key))) { $0.delete() }
  }

  private func release(study id: String, from charts: Set<String>) async throws {
    try await table.changeStudy(id) { change in
      guard change.study.leadsTo.map(charts.contains) == true else { return }
      try await change.withdraw()
      try await change.match()
      try await change.commit()
    }
    try await noteStudies(whole: [], shared: [id])
  }

  /// The study's own item goes after its facts, because only that item can be found.
  private func removeStudy(_ id: String, joinedTo charts: Set<String>) async throws {
    let own = ImagingStudy.key(id)
    func isOwn(_ study: ImagingStudy) -> Bool { study.leadsTo.map(charts.contains) ?? true }
    guard isOwn(ImagingStudy(try await table.get(own))) else { return }
    try await removeItems(in: own.partition) { $0 != own }
    try await table.changeStudy(id) { change in
      guard change.study.exists, isOwn(change.study) else { return }
      try await change.withdraw()
      change.study.delete()
      try await change.commit()
    }
  }

  private func removeItems(in partition: String, where isRemoved: (RecordKey) -> Bool) async throws {
    var keys: [RecordKey] = []
    try await table.forEach(in: partition) { if isRemoved($0.key) { keys.append($0.key) } }
    try await edit(keys) { $0.delete() }
  }

  private func removeProfiles(of survey: ErasureSurvey) async throws {
    for chart in survey.charts.subtracting([patient]).sorted() + [patient] {
      try await mark(chart, erasedWith: patient, charts: survey.charts)
    }
  }

  /// Puts an ``ErasedChart`` in the place of a profile.
  func mark(_ chart: String, erasedWith survivor: String, charts: Set<String>) async throws {
    try await edit([Patient.key(chart), ErasedChart.key(chart)]) { item in
      guard item.key.patient == nil else { return item.delete() }
      let erased = ErasedChart(item)
      erased.entityType = "ERASED_CHART"
      erased.survivor = survivor
      if chart == survivor { erased.charts = charts.sorted().map { ErasedID([\.id: $0]) } }
    }
  }

  /// Changes the items as they are now, a few in each transaction.
  private func edit(_ keys: some Sequence<RecordKey>, _ change: (RecordItem) -> Void) async throws {
    let all = Array(keys)
    for start in stride(from: 0, to: all.count, by: Self.deletesMax) {
      try await retrying {
        let some = Array(all[start...].prefix(Self.deletesMax))
        let set = WorkingSet(table)
        set.expect(some)
        var items: [RecordItem] = []
        for key in some { items.append(try await set.look(at: key)) }
        items.forEach(change)
        if items.contains(where: \.isChanged) { try await table.commit(items.filter(\.isChanged)) }
      }
    }
  }

  private func retrying(_ attempt: () async throws -> Void) async throws {
    for number in 1...Self.attemptsMax {
      do {
        return try await attempt()
      } catch let merge as PatientMerge {
        // A gateway may be at it too.
        do { try await merge.finish(in: table) { _ in } } catch let error as CallError where error.isRace {}
      } catch let error as CallError where error.isRace {
        try await TaskTimer.sleep(for: .milliseconds(Int.random(in: 0...10 * number)))
      }
    }
    throw CommandError("others keep changing the patient's items")
  }
}

extension PatientPointer {
  /// Other patients with the same identifier keep it.
  fileprivate func forget(_ charts: Set<String>) {
    let all = PatientIndex.patients(of: self)
    let rest = all.filter { !charts.contains($0) }
    guard rest.count < all.count else { return }
    guard let first = rest.first else { return delete() }
    self.leadsTo = first
    self.others = rest.dropFirst().map { PointerEntry([\.leadsTo: $0]) }
  }
}
