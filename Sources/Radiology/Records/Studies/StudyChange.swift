internal import HL7

/// One transaction about a study. The study's own item decides; the chart or the review list gets a copy.
struct StudyChange {
  private static var summary: [any NamedAttribute] {
    let study = ImagingStudy.schema
    return [
      study.studyId, study.dicomStudyUid, study.accessionNumber, study.studyDate, study.studyDescription,
      study.modalities, study.seriesCount, study.instanceCount, study.createdAt, study.doseAlert,
    ]
  }

  let id: String
  let set: WorkingSet
  let study: ImagingStudy

  var status: MatchStatus? { study.matchStatus }

  init(_ id: String, in table: RecordTable) async throws {
    self.id = id
    set = WorkingSet(table)
    study = ImagingStudy(try await set.item(ImagingStudy.key(id)))
  }

  var doubts: SeriesDoubts { SeriesDoubts(id: id, study: study, set: set) }

  /// Whether the study or one of its series goes elsewhere than the table has it, or has other rules for its dose.
  var isJudgedAnew: Bool {
    let schema = ImagingStudy.schema
    return study.item.hasChanged([
      schema.matchStatus, schema.joinedOrder, schema.seriesCount, schema.acceptedLabels, schema.doubtedLabels,
      schema.hasTwoPatients, schema.hasDifferingSeries, schema.doseRules, schema.furtherOrders, schema.requests,
      schema.awaited,
    ])
  }

  /// A joined study stays with its order as long as one of its series belongs there.
  func update(_ uid: String, from stored: StoredStudy) async throws -> ChartedStudy {
    if study.isBlank {
      study.entityType = "IMAGING_STUDY"
      study.studyId = id
      study.dicomStudyUid = uid
      study.createdAt = HL7Time.now.preciseISO
    }
    // A study may be deleted and sent again between two reports. No decision about the old one holds then.
    if !stored.deletedSeries.isEmpty, Set(ids(in: \.imageSets)).isDisjoint(with: stored.imageSets) {
      try await withdraw(isRejected: stored.isRejected)
      study.refusedOrders = []
    }
    if try await isContradicted(byFirstScanOf: stored) { try await withdraw() }
    if let chart = try await updateJoined(from: stored) { return chart }
    if status == .joined { try await withdraw(isRejected: stored.isRejected) }
    let judge = SeriesJudge(stored, of: study, in: set)
    if status != .dismissed, let (label, order) = try await judge.firstOrder() {
      label.write(to: study.item)
      try await join(order)
      if let chart = try await updateJoined(from: stored) { return chart }
    }
    let verdict = try await judge.verdictWithoutOrder()
    let chart = apply(verdict, to: stored)
    let schema = ImagingStudy.schema
    let decisive: [any NamedAttribute] = [schema.recordNumber, schema.hasTwoPatients, schema.hasDifferingSeries]
    if status == .dismissed, study.item.hasChanged(decisive) { try await withdraw() }
    try await match()
    return try await updateJoined(from: stored) ?? chart
  }

  /// A report or a note may arrive first and join the order, since it tells no modality.
  private func isContradicted(byFirstScanOf stored: StoredStudy) async throws -> Bool {
    guard study.assignedAt == nil, !StudyTraits(study).hasScan, let order = try await firstOrder() else { return false }
    return StudyTraits(stored.only(ImageLabel(study).agrees)).contradicts(order, asStudy: id)
  }

  /// Nil if the study is in no chart, or no series of that chart is left.
  private func updateJoined(from stored: StoredStudy) async throws -> ChartedStudy? {
    guard let patient = try await patient() else { return nil }
    let order = try await firstOrder()
    let stored = stored.marking(mistaken: order?.mistakenSeries ?? [])
    let verdict = try await SeriesJudge(stored, of: study, in: set).verdict(for: patient, beside: order)
    // After a wrong entry, the right patient's series will come with the same UID. So the study keeps its order.
    let hasMistakes = stored.labels.contains(where: \.isMistaken)
    if verdict.own.isEmpty, !hasMistakes {
      let lost = stored.only { _ in false }.lostSeries(of: study)
      if lost.isEmpty { return nil }
      try await markAsLost(lost)
      return ChartedStudy(patient: verdict.patient)
    }
    let requests = study.requests
    let chart = apply(verdict, to: stored)
    try await doubts.note(verdict, of: stored)
    for id in hasMistakes ? study.orderIDs : [] {
      try await set.reviseStart(of: Order.key(id, of: patient.patientID), hasImages: !verdict.own.isEmpty)
    }
    try await updateFurtherOrders(of: patient)
    // A new request may explain a doubtful series' accession number.
    if !verdict.doubts.isEmpty, study.requests.count > requests.count { return try await updateJoined(from: stored) }
    return chart
  }

  private func apply(_ verdict: SeriesVerdict, to stored: StoredStudy) -> ChartedStudy {
    let own = stored.only(verdict.own.contains)
    study.lostSeries = own.lostSeries(of: study)
    verdict.label.write(to: study.item)
    own.describe(in: study)
    study.hasTwoPatients = verdict.hasTwoPatients
    study.hasDifferingSeries = verdict.hasDifferingSeries
    return ChartedStudy(patient: verdict.patient, imageSets: Set(own.series.map(\.imageSet)))
  }

  /// For a study of which nothing is stored. It keeps its order, for when it is sent again.
  func markAsLost(_ series: [SeriesEntry]) async throws {
    study.lostSeries = series
    if let patient = try await patient() { try await show(inChartOf: patient) }
  }

  func show(doseAlert: String?) async throws {
    guard study.doseAlert != doseAlert else { return }
    study.doseAlert = doseAlert
    if let patient = try await patient() { try await show(inChartOf: patient) }
    if status == .review { try await reviewEntry().doseAlert = doseAlert }
  }

  func show(_ contrast: ContrastUse?) async throws {
    guard study.contrastUse != contrast else { return }
    study.contrastUse = contrast
    guard let patient = try await patient() else { return }
    try await show(inChartOf: patient)
    // A message that completes the order just now must read the study again.
    if let order = try await firstOrder(), order.exists { Order(try await set.item(order.key)).billChanges += 1 }
  }

  /// Bills or credits the contrast of the orders that it has changed.
  func updateBills() async throws {
    for order in set.items.compactMap({ Order(ofKind: $0) }) where order.exists && order.isChanged {
      let isDue = order.serviceDate != nil && order.orderStatus != .cancelled
      if isDue { try await OrderBill(order: order, set: set, time: .now).updateContrast() }
    }
  }

  /// The instances that the study's item and its chart both show. Nil if they differ, or name some as lost.
  func shownCount() async throws -> Int? {
    if let patient = try await patient(), try await firstOrder()?.exists ?? patient.exists {
      let entry = try await chartEntry(of: patient)
      guard entry.instanceCount == study.instanceCount, entry.lostSeries.isEmpty else { return nil }
    }
    return study.lostSeries.isEmpty ? study.instanceCount : nil
  }

  /// Nil unless the study has joined. A merge may have moved it.
  func patient() async throws -> Patient? {
    guard let first = study.leadsTo else { return nil }
    return try await PatientIndex(set: set).follow(first).patient
  }

  func ids(in list: ImagingStudy.Field<[ImagePlace]>) -> [String] { study[list].compactMap { $0.id } }

  /// Joins the orders that fit, or lists the study for review.
  func match() async throws {
    if status == .joined, let patient = try await patient() { return try await updateFurtherOrders(of: patient) }
    guard study.exists, status == nil || status == .review else { return }
    var match = StudyMatch(study, in: set)
    do {
      try await join(match.order())
      if let patient = try await patient() { try await updateFurtherOrders(of: patient) }
    } catch var reason as ReviewReason {
      if study.hasDifferingSeries { reason = .differingSeries }
      if study.hasTwoPatients { reason = .twoPatients }
      study.matchStatus = .review
      try await StudyWaits.wait(study, for: match.awaited, in: set)
      let entry = try await reviewEntry()
      entry.entityType = "STUDY_REVIEW"
      entry.item.copy(Self.summary + ImageLabel.attributes, from: study.item)
      entry.hasTwoPatients = study.hasTwoPatients
      entry.hasDifferingSeries = study.hasDifferingSeries
      entry.reviewReason = reason
      entry.explanation = reason.explanation
    }
  }

  /// A person's decision. Without orders, the study becomes a prior of the patient.
  func assign(to orders: [Order], of patient: Patient) async throws {
    try await enter(chartOf: patient.patientID, for: orders.first)
    study.assignedAt = HL7Time.now.iso
    for order in orders.dropFirst() { try await furtherOrders(of: patient.patientID).add(order) }
    try await updateFurtherOrders(of: patient)
    try await WrongEntry(study: study, set: set).reopenOrders(for: orders)
  }

  /// Takes the study out of its chart, or off the review list.
  ///
  /// - Parameter isRejected: whether a rejection note is the cause.
  func withdraw(isRejected: Bool = false) async throws {
    if let patient = try await patient() {
      try await chartEntry(of: patient).delete()
      for order in study.orderIDs {
        let key = Order.key(order, of: patient.patientID)
        try await set.removeStudy(id, from: key, isRejected: isRejected)
        try await WrongEntry(study: study, set: set).doubt(Order(set.item(key)))
      }
    }
    if status == .review { try await reviewEntry().delete() }
    try await doubts.forget()
    try await StudyWaits.wait(study, for: [], in: set)
    study.matchStatus = nil
    study.leadsTo = nil
    study.joinedOrder = nil
    study.furtherOrders = []
    study.assignedAt = nil
  }

  /// Writes nothing if nothing has changed. Each write changes the study's item, so an older reader's write fails.
  func commit(with facts: [RecordItem] = []) async throws {
    guard (set.items + facts).contains(where: \.isChanged) else { return }
    try await updateBills()
    set.stampChanges()
    if study.exists {
      study.updatedAt = HL7Time.now.preciseISO
      study.revision += 1
    }
    try await set.table.commit(set.items + facts)
  }

  /// The caller shows the study in the chart.
  private func join(_ order: Order) async throws {
    try await enter(chartOf: order.patientID, for: order)
    try await furtherOrders(of: order.patientID).addSharers(of: order)
  }

  private func enter(chartOf patient: String, for order: Order?) async throws {
    try await withdraw()
    study.matchStatus = .joined
    study.leadsTo = patient
    study.joinedOrder = order?.id
    if let order { try await set.addStudy(id, to: order.key) }
  }

  private func furtherOrders(of patient: String) -> FurtherOrders {
    FurtherOrders(study: study, patient: patient, set: set)
  }

  private func updateFurtherOrders(of patient: Patient) async throws {
    if study.joinedOrder != nil { try await furtherOrders(of: patient.patientID).update() }
    try await show(inChartOf: patient)
  }

  private func firstOrder() async throws -> Order? {
    guard let order = study.joinedOrder, let patient = try await patient() else { return nil }
    return Order(try await set.look(at: Order.key(order, of: patient.patientID)))
  }

  private func show(inChartOf patient: Patient) async throws {
    let entry = try await chartEntry(of: patient)
    let schema = ImagingStudy.schema
    entry.entityType = ChartKind.images.rawValue
    entry.item.copy(
      Self.summary + [schema.series, schema.lostSeries, schema.assignedAt, schema.furtherOrders, schema.contrastUse],
      from: study.item)
    entry.patientId = entry.patientID
    entry.orderId = study.joinedOrder
    // The images' own number may be absent, or that of another patient's order.
    if study.assignedAt != nil || study.accessionNumber == nil {
      entry.accessionNumber = try await firstOrder()?.accessionNumber
    }
  }

  private func chartEntry(of patient: Patient) async throws -> StudyImages {
    try await set.item(StudyImages.self, id, of: patient.patientID)
  }

  private func reviewEntry() async throws -> ReviewEntry {
    ReviewEntry(try await set.item(RecordKey(StudyReview.partition, "\(study.createdAt ?? "")#\(id)")))
  }
}
