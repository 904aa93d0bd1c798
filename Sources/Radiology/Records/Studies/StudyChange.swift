internal import HL7

/// One transaction about a study. The study's own item decides; the chart or the review list gets a copy.
struct StudyChange {
  private static var summary: [any NamedAttribute] {
    let study = ImagingStudy.schema
    return [
      study.studyId, study.dicomStudyUid, study.accessionNumber, study.studyDate, study.studyDescription,
      study.modalities, study.seriesCount, study.instanceCount, study.createdAt,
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

  /// A joined study stays with its order until the images themselves say something else.
  func update(_ uid: String, from stored: StoredStudy) async throws {
    if study.isBlank {
      study.entityType = "IMAGING_STUDY"
      study.studyId = id
      study.dicomStudyUid = uid
      study.createdAt = HL7Time.now.preciseISO
    }
    // A study may be deleted and sent again between two reports. No decision about the old one holds then.
    if !stored.deletedSeries.isEmpty, Set(ids(in: \.imageSets)).isDisjoint(with: stored.imageSets) {
      try await withdraw()
      study.refusedOrders = []
    }
    study.lostSeries = stored.lostSeries(of: study)
    stored.describe(in: study)
    let isDecided = status == .dismissed || study.assignedAt != nil
    let schema = ImagingStudy.schema
    let decisive: [any NamedAttribute] =
      isDecided ? [schema.recordNumber, schema.hasDifferingSeries] : StoredStudy.identity
    if study.item.hasChanged(decisive) { try await withdraw() }
    if let order = try await joinedOrder() { try await show(beside: order) } else { try await match() }
  }

  /// For a study of which nothing is stored. It keeps its order, for when it is sent again.
  func markAsLost(_ series: [SeriesEntry]) async throws {
    study.lostSeries = series
    if let order = try await joinedOrder() { try await show(beside: order) }
  }

  /// Whether the study's item and its chart have these images, and name none as lost.
  func shows(_ stored: StoredStudy) async throws -> Bool {
    let count = stored.series.reduce(0) { $0 + $1.instanceCount }
    func isWhole(_ images: Entity<some ImagesSchema>) -> Bool {
      images.instanceCount == count && images.lostSeries.isEmpty
    }
    if let order = try await joinedOrder(), try await set.look(at: order).exists {
      return isWhole(try await chartEntry(beside: order)) && isWhole(study)
    }
    return isWhole(study)
  }

  func ids(in list: ImagingStudy.Field<[ImagePlace]>) -> [String] { study[list].compactMap { $0.id } }

  /// Joins the order that fits, or lists the study for review.
  func match() async throws {
    guard study.exists, status == nil || status == .review else { return }
    var match = StudyMatch(study, in: set)
    do {
      try await join(match.order())
    } catch let reason as ReviewReason {
      study.matchStatus = .review
      try await StudyWaits.wait(study, for: match.awaited, in: set)
      let entry = try await reviewEntry()
      entry.entityType = "STUDY_REVIEW"
      entry.item.copy(Self.summary + StoredStudy.identity, from: study.item)
      entry.reviewReason = reason
      entry.explanation = reason.explanation
    }
  }

  func join(_ order: Order, isByPerson: Bool = false) async throws {
    try await withdraw()
    study.matchStatus = .joined
    study.assignedAt = isByPerson ? HL7Time.now.iso : nil
    study.leadsTo = order.patientID
    study.joinedOrder = order.id
    try await set.addStudy(id, to: order.key)
    try await show(beside: order.key)
  }

  /// Takes the study off its order, or off the review list.
  func withdraw() async throws {
    if let order = try await joinedOrder() {
      try await chartEntry(beside: order).delete()
      try await set.removeStudy(id, from: order)
    }
    if status == .review { try await reviewEntry().delete() }
    try await StudyWaits.wait(study, for: [], in: set)
    study.matchStatus = nil
    study.leadsTo = nil
    study.joinedOrder = nil
    study.assignedAt = nil
  }

  /// Writes nothing if nothing has changed. Each write changes the study's item, so an older reader's write fails.
  func commit(with facts: [RecordItem] = []) async throws {
    guard (set.items + facts).contains(where: \.isChanged) else { return }
    set.stampChanges()
    if study.exists {
      study.updatedAt = HL7Time.now.preciseISO
      study.revision += 1
    }
    try await set.table.commit(set.items + facts)
  }

  /// A merge may have moved it.
  private func joinedOrder() async throws -> RecordKey? {
    guard let first = study.leadsTo, let order = study.joinedOrder else { return nil }
    return Order.key(order, of: try await PatientIndex(set: set).follow(first).patient.patientID)
  }

  private func show(beside order: RecordKey) async throws {
    let entry = try await chartEntry(beside: order)
    let schema = ImagingStudy.schema
    entry.entityType = ChartKind.images.rawValue
    entry.item.copy(Self.summary + [schema.series, schema.lostSeries, schema.assignedAt], from: study.item)
    entry.patientId = entry.patientID
    entry.orderId = study.joinedOrder
    // The images' own number may be that of another patient's order.
    if study.assignedAt != nil { entry.accessionNumber = Order(try await set.item(order)).accessionNumber }
  }

  private func chartEntry(beside order: RecordKey) async throws -> StudyImages {
    try await set.item(StudyImages.self, id, of: order.patient ?? "")
  }

  private func reviewEntry() async throws -> ReviewEntry {
    ReviewEntry(try await set.item(RecordKey(StudyReview.partition, "\(study.createdAt ?? "")#\(id)")))
  }
}
