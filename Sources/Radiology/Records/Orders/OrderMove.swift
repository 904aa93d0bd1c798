internal import HL7

/// Moves orders that were filed under the wrong patient, with all that belongs to them, in the message's transaction.
struct OrderMove {
  private static var numbers: [Order.TextField] {
    [\.fillerNumber, \.placerNumber, \.accessionNumber, \.appointmentNumber]
  }

  private let source: Patient
  private let target: Patient
  private let change: ChartChange

  private var set: WorkingSet { change.set }

  init(from source: Patient, to target: Patient, by change: ChartChange) throws {
    try change.refuseSyntheticChange(of: source)
    self.source = source
    self.target = target
    self.change = change
    // That excludes the other messages of this patient.
    source.messageCount &+= 1
    ClinicalChange(change: change, patient: source).doubtMove(to: target)
  }

  /// Moves the visit, its orders, and the other items that name it.
  ///
  /// - Parameter id: the visit's id in the other chart. It joins a visit that is there.
  func move(_ visit: Encounter, as id: String) async throws -> Encounter {
    let chart = try await set.look(atChartOf: source.patientID)
    let members = chart.filter { ChartItem($0).encounterId == visit.id && $0 !== visit.item }
    try await move(members.all(Order.self), into: id)
    for item in members where item.exists && ChartItem(item).orderId == nil { try await move(item, into: id) }
    let moved = try await set.item(Encounter.self, id, of: target.patientID)
    let origin = moved.movedFrom
    moved.item.take(try await set.item(visit.key), from: source.patientID)
    // A later message may give the first patient this visit number again. The two must not share an id in FHIR.
    moved.movedFrom = origin
    moved.encounterId = id
    if source.lastEncounterId == visit.id { source.lastEncounterId = nil }
    if source.plannedEncounterId == visit.id { source.plannedEncounterId = nil }
    return moved
  }

  /// - Parameter encounter: their visit in the other chart.
  func move(_ orders: [Order], into encounter: String?) async throws {
    let withImages = Set(orders.filter { !$0.studies.isEmpty }.map(\.id))
    for study in Set(orders.flatMap { $0.studies.compactMap { $0.studyId } }).sorted() {
      try await leaveBehind(study, ifNotAllOf: orders)
    }
    let chart = try await set.look(atChartOf: source.patientID)
    for order in orders {
      let id = order.orderId ?? order.id
      let reports = chart.all(Report.self).filter { $0.orderId == id }
      var parts = chart.filter {
        $0 !== order.item && $0.key.kind != .charge
          && (ChartItem($0).orderId == id || VersionItem($0).versionOf.map(reports.map(\.id).contains) == true)
      }
      for report in reports { parts += try await latePDFs(of: report, in: chart) }
      try await change.bill(of: Order(try await set.item(order.key))).leaveBehind(with: source)
      set.expect((parts + [order.item]).map { RecordKey(patient: target.patientID, $0.key.sort) })
      for item in parts { try await move(item, into: encounter) }
      let moved = Order(try await move(order.item, into: encounter))
      moved.encounterId = encounter
      moved.reassignedAt = change.time.iso
      try await relist(moved)
      try await review(moved, hadImages: withImages.contains(id))
    }
  }

  /// Bill and doubts follow the order's new patient.
  private func review(_ moved: Order, hadImages: Bool) async throws {
    let bill = change.bill(of: moved)
    if moved.orderStatus != .cancelled { try await bill.billAgain() }
    try await bill.update()
    try await bill.doubts.close(.otherPerson)
    if hadImages, moved.studies.isEmpty, moved.orderStatus == .completed { try await bill.doubts.raise(.withoutImages) }
    try await ContrastAllergy(of: target, in: set).review(moved)
    try await set.updateNotices(of: moved)
  }

  /// One scan is of one person. A study that serves several orders stays, until the last of them moves.
  private func leaveBehind(_ id: String, ifNotAllOf orders: [Order]) async throws {
    let images = try await set.item(StudyImages.self, id, of: source.patientID)
    let leaving = orders.filter { images.orderIDs.contains($0.id) }
    var staying = [OrderLink([\.orderId: images.orderId])] + images.furtherOrders
    staying.removeAll { link in leaving.contains { $0.id == link.orderId } }
    guard !leaving.isEmpty, let first = staying.first?.orderId else { return }
    if first != images.orderId {
      // The images' own accession number may be that of an order that leaves.
      images.assignedAt = change.time.iso
      images.orderId = first
      images.accessionNumber = Order(try await set.look(at: Order.key(first, of: source.patientID))).accessionNumber
    }
    images.furtherOrders = Array(staying.dropFirst())
    let study = ImagingStudy(try await set.item(ImagingStudy.key(id)))
    if study.exists {
      study.joinedOrder = first
      study.furtherOrders = images.furtherOrders
      study.assignedAt = images.assignedAt
    }
    for order in leaving { try await set.removeStudy(id, from: order.key) }
    change.warn("MRG-1: images stay with this patient, because they also serve an order that stays")
  }

  /// Filing may add a PDF after the chart was read. The commit fails if it adds one after this read.
  private func latePDFs(of report: Report, in chart: [RecordItem]) async throws -> [RecordItem] {
    var late: [RecordItem] = []
    for text in SignedReport.history(of: report, versions: chart.versions(of: report)) {
      let key = RecordKey(report.key.partition, text.documentSort(report: report.id))
      if !chart.contains(where: { $0.key == key }) { late.append(try await set.item(key)) }
    }
    return late.filter(\.exists)
  }

  @discardableResult
  private func move(_ item: RecordItem, into encounter: String?) async throws -> RecordItem {
    let moved = try await set.item(RecordKey(patient: target.patientID, item.key.sort))
    // Orders may share an accession number.
    guard !moved.exists || item.key.kind == .study else {
      throw change.message["PID"][3].fault(.duplicateKey, "both patients have an item with the same key; rename one")
    }
    moved.take(try await set.item(item.key), from: source.patientID)
    if ChartItem(moved).encounterId != nil { ChartItem(moved).encounterId = encounter }
    if let images = StudyImages(ofKind: moved) { try await reassign(images) }
    return moved
  }

  /// The images name the other patient. So the study must count as assigned, or it would go to review.
  private func reassign(_ images: StudyImages) async throws {
    let study = ImagingStudy(try await set.item(ImagingStudy.key(images.id)))
    guard study.exists else { return }
    study.leadsTo = target.patientID
    study.assignedAt = change.time.iso
    images.assignedAt = study.assignedAt
  }

  private func relist(_ order: Order) async throws {
    var keys = Self.numbers.compactMap { field in order[field].map { RecordKey(orderNumber: $0, Order.name(field)) } }
    if let number = try await set.report(of: order).documentNumber {
      keys.append(RecordKey(orderNumber: number, Report.name(\.documentNumber)))
    }
    set.expect(keys)
    for key in keys {
      let list = OrderList(try await set.item(key))
      for place in list.orders.indices where list.orders[place].orderId == order.orderId {
        list.orders[place].leadsTo = target.patientID
      }
    }
  }
}
