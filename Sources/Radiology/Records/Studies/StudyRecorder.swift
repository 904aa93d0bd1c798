internal import Client
internal import Items
internal import OS
internal import Tables

/// Keeps the department's table in step with the stored images. Any number of processes may do so at once.
package struct StudyRecorder: Sendable {
  /// Reads the index. It gets what the study's item lists.
  package typealias Read = (_ datastores: [String], _ imageSets: [String]) async throws -> StoredStudy

  private let table: RecordTable
  private let onDoseAlert: @Sendable (_ studyID: String) -> Void

  /// - Parameter onDoseAlert: runs after a study without an alert has got one.
  package init(_ table: RecordTable, onDoseAlert: @escaping @Sendable (_ studyID: String) -> Void = { _ in }) {
    self.table = table
    self.onDoseAlert = onDoseAlert
  }

  /// - Parameter read: runs after the study's item was read, so a report that is overtaken fails and reads again.
  @discardableResult package func record(_ uid: String, read: Read) async throws -> ChartedStudy {
    try await write(uid, read: read) { _ in true }
  }

  /// For a change of the chart. It writes only if the study or a series now belongs elsewhere, or if the rules for
  /// the dose have changed. It never notes a loss.
  ///
  /// - Returns: nil if the table lacks the study or its patient.
  package func rejudge(_ uid: String, read: Read) async throws -> ChartedStudy? {
    var isKnown = false
    let chart = try await write(uid, read: read) { change in
      isKnown = try await change.patient()?.exists ?? !change.study.isNew
      return isKnown && change.isJudgedAnew && !change.study.item.hasChanged([ImagingStudy.schema.lostSeries])
    }
    return isKnown ? chart : nil
  }

  /// Changes nothing. `lost` counts instances.
  package func compare(_ uid: String, read: Read) async throws -> (lost: Int, isShown: Bool, chart: ChartedStudy) {
    var result = (lost: 0, isShown: false, chart: ChartedStudy())
    try await table.changeStudy(RecordKey.digest([uid])) { change in
      let stored = try await read(change.ids(in: \.datastores), change.ids(in: \.imageSets))
      let shown = try await change.shownCount()
      result.chart = stored.series.isEmpty ? ChartedStudy() : try await change.update(uid, from: stored)
      let isMoved = change.study.item.hasChanged([ImagingStudy.schema.matchStatus, ImagingStudy.schema.joinedOrder])
      result.isShown = !isMoved && shown == (stored.series.isEmpty ? 0 : change.study.instanceCount)
      result.lost = 0
      for series in stored.series.isEmpty ? stored.lostSeries(of: change.study) : change.study.lostSeries {
        result.lost += (Int(series.count ?? "") ?? 0) - stored.intactCounts[series.uid ?? "", default: 0]
      }
    }
    return result
  }

  private func write(_ uid: String, read: Read, if isWanted: (StudyChange) async throws -> Bool) async throws
    -> ChartedStudy
  {
    var chart = ChartedStudy()
    var isWhole = false
    while !isWhole {
      try await table.changeStudy(RecordKey.digest([uid])) { change in
        let stored = try await read(change.ids(in: \.datastores), change.ids(in: \.imageSets))
        let lost = stored.lostSeries(of: change.study)
        chart = stored.series.isEmpty ? ChartedStudy() : try await change.update(uid, from: stored)
        isWhole = try await !isWanted(change)
        if isWhole { return }
        // The patient has had the dose of lost images too.
        let found = try await stored.facts(chart.imageSets)
        let facts = try await changedFacts(found, uid, change).filter { lost.isEmpty || $0.exists }
        let earlierAlert = change.study.doseAlert
        try await change.show(doseAlert: stored.doseAlert(Array(found.values)) ?? (lost.isEmpty ? nil : earlierAlert))
        let contrast = found[StoredStudy.contrastSort].map { ContrastUse(RecordItem(change.study.key, stored: $0)) }
        if lost.isEmpty || contrast != nil { try await change.show(contrast) }
        if stored.series.isEmpty, !lost.isEmpty {
          try await change.markAsLost(lost)
        } else if stored.series.isEmpty, facts.isEmpty {
          try await change.withdraw(isRejected: stored.isRejected)
          change.study.delete()
        }
        try await change.updateBills()
        let room = TableClient.transactionItemsMax - change.set.items.count
        // The study's change comes with its last facts. After a crash, the next judgement then finds that work is left.
        if facts.count > room, !change.study.isNew { change.set.discardChanges() }
        try await change.commit(with: Array(facts.prefix(room)))
        if earlierAlert == nil, change.study.doseAlert != nil { onDoseAlert(change.id) }
        isWhole = facts.count <= (stored.series.isEmpty ? 0 : room)
      }
    }
    return chart
  }

  /// Visits each study's own item. A *stray* is a chart's copy without one: regions do not share transactions.
  package func forEachStudy(_ visit: (_ uid: String, RecordItem, _ isStray: Bool) -> Void) async throws {
    let filter = ImagingStudy.with(\.studyId).and(ImagingStudy.with(\.seriesCount))
    try await table.forEach(in: nil, filter: filter) { item in
      guard let uid = ImagingStudy(item).dicomStudyUid else { return }
      let id = RecordKey.digest([uid])
      if item.key == ImagingStudy.key(id) { return visit(uid, item, false) }
      guard item.key.sort == ChartKind.images.sortPrefix + id, try await !table.get(ImagingStudy.key(id)).exists,
        try await table.get(item.key).exists
      else { return }
      visit(uid, item, true)
    }
  }

  package func markAsLost(_ stray: StudyImages) async throws {
    stray.lostSeries = stray.series
    if stray.isChanged { try await table.commit([stray.item]) }
  }

  /// Tries the studies again that messages have woken. One failing study holds up no other.
  package func matchWoken() async throws {
    var failures: [any Error] = []
    try await table.forEach(in: StudyWaits.due) { call in
      let earlier = failures.count
      try await table.forEach(in: call.key.sort) { waiter in
        do { try await match(waiter.key.sort) } catch { failures.append(error) }
      }
      guard failures.count == earlier else { return }
      call.delete()
      // After a further message, the call stays for the next round.
      do { try await table.commit([call]) } catch let error as CallError where error.isRace {}
    }
    if let failure = failures.first { throw failure }
  }

  private func match(_ id: String) async throws {
    if StepDoubt.isNamed(by: id) {
      return try await table.changeStep {
        try await StepDoubt(at: RecordKey(StudyReview.partition, id), in: $0).matchAgain()
      }
    }
    try await table.changeStudy(id) { change in
      try await change.match()
      try await change.commit()
    }
  }

  /// Facts name only their study. So any number of them follow a merge or an assignment without a write.
  private func changedFacts(_ facts: StoredStudy.Facts, _ uid: String, _ change: StudyChange) async throws
    -> [RecordItem]
  {
    let own = change.study.key
    var known: [String: RecordItem] = [:]
    if !change.study.isNew {
      try await table.forEach(in: own.partition) { if $0.key != own { known[$0.key.sort] = $0 } }
    }
    return Set(known.keys).union(facts.keys).sorted().map { sort in
      let item = known[sort] ?? RecordItem(RecordKey(own.partition, sort), stored: nil)
      item.delete()
      guard let attributes = facts[sort] else { return item }
      item.attributes = attributes
      let revision = StudyFact.name(\.revision)
      item.attributes[revision] = item.stored?[revision]
      let fact = StudyFact(item)
      fact.entityType = String(sort.prefix { $0 != "#" })
      fact.studyId = change.id
      fact.dicomStudyUid = uid
      return item
    }.filter(\.isChanged)
  }
}

/// One of ``StoredStudy/Facts``.
private typealias StudyFact = Entity<StudyFactSchema>

private struct StudyFactSchema: ImagesSchema {}

extension RecordTable {
  /// Runs `body` again with fresh items if another writer or a merge came between.
  func changeStudy(_ id: String, _ body: (StudyChange) async throws -> Void) async throws {
    var obstacle = ""
    for attempt in 1...RecordLimits.studyAttemptsMax {
      do {
        return try await body(StudyChange(id, in: self))
      } catch is PatientMerge {
        obstacle = "a gateway must first finish a merge of its patient"
      } catch let error as CallError where error.isRace {
        obstacle = "others keep changing its items"
      }
      try await TaskTimer.sleep(for: .milliseconds(Int.random(in: 0...20 * attempt)))
    }
    throw CommandError("the study \(id) has to wait: \(obstacle)")
  }
}
