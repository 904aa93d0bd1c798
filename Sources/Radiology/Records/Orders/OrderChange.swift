internal import HL7

/// What one message does to one order. It reads the message, decides about the state, and then applies both.
struct OrderChange {
  private let order: Order
  private let fields: OrderFields
  /// All segments about the patient.
  private let group: HL7Message
  private let change: ChartChange
  private let request: OrderRequest

  private var set: WorkingSet { change.set }
  private var time: HL7Time { change.time }
  private var stamp: Stamp { change.stamp(.statement) }

  init(_ fields: OrderFields, of order: Order, beside group: HL7Message, by change: ChartChange) throws {
    self.order = order
    self.fields = fields
    self.group = group
    self.change = change
    var request = try OrderRequest(fields, type: change.type, event: change.event)
    if group.orders.count == 1, fields.namesAnotherProcedure(than: order.procedureCode) {
      request.readLoneReplacement()
    }
    self.request = request
  }

  func apply(in encounter: String?, sharing shared: SharedText = SharedText()) async throws {
    // These count in every message, however late it is.
    joinVisit(encounter)
    try await addNotesAndReasons()
    if let person = change.otherPerson { try await set.doubts(of: order).raise(.otherPerson, detail: person) }

    if request.state != .cancelled || order.isNew { try fields.refuseSecondExamination() }
    if request.isAppointment, request.state == .cancelled, wasPlaced { return dropAppointment() }
    if request.role != .result { try refuseSecondProcedure() }
    let details = try OrderDetails(fields, in: change)
    let hasReport = request.state == .cancelled ? try await set.report(of: order).exists : false
    let decision = try OrderDecision(request, for: order, hasReport: hasReport, by: stamp)

    // Each part builds on those before it: the report names the order's procedure, and the bill needs the final state.
    let before = Order(RecordItem(order.key, stored: order.item.attributes))
    try await OrderCourse(order: order, fields: fields, request: request, change: change).follow(decision)
    write(details, as: decision)
    if request.hasReport { try await change.updateReport(fields, details, of: order, sharing: shared) }
    try await ResultCancellation(order: order, request: request, change: change).settle()
    try await updateDerived(since: before, details, weight: decision.weight)
  }

  /// The last visit of the patient says nothing about an order that has come from another chart.
  private func joinVisit(_ encounter: String?) {
    let isGuessed = order.reassignedAt != nil && ChartChange.visitNumber(in: group)[1].text == nil
    if !isGuessed { order.encounterId = order.encounterId ?? encounter }
  }

  private func addNotesAndReasons() async throws {
    let general = group.segments.prefix { !request.isAppointment && !["ORC", "OBR", "TXA", "FT1"].contains($0.name) }
    try await addNotes(Array(general) + (request.hasReport ? [] : fields.content))
    // The diagnoses of a DFT message follow all of its charges.
    let own = change.type == "DFT" ? group.segments : Array(general) + fields.group.segments
    try await ClinicalChange.addReasons(own, to: order, by: change)
  }

  /// Comments and observations that are no report. A new note may correct an old one or add to it, so all stay.
  private func addNotes(_ segments: [HL7Segment]) async throws {
    let enclosures = try change.enclosures(in: segments)
    try await change.attach(enclosures, to: order)
    guard let text = try ReportContent(segments, marks: enclosures.marks).observations.text else { return }
    let notes = order.notes
    guard notes.last(where: { $0.at ?? "" <= time.iso })?.text != text else { return }
    order.notes = (notes + [OrderNote([\.at: time.iso, \.text: text])]).sorted { $0.at ?? "" < $1.at ?? "" }
  }

  /// An order that was placed can be booked again. Numbers that only appointments have set have no time.
  private var wasPlaced: Bool {
    let numbers: [Order.TextField] = [\.placerNumber, \.fillerNumber, \.accessionNumber]
    return numbers.contains { order.timeMs(of: $0) > 0 }
  }

  private func dropAppointment() {
    if let booked = order.appointmentNumber, booked != fields.booking[1].text ?? booked {
      return change.warn("SCH-2: the order has another appointment, which stays")
    }
    order.set(\.scheduledDatetime, "", by: stamp)
    if order.scheduledDatetime == nil { order.scheduledDate = nil }
    order.putOnWorklists(at: time)
  }

  /// A second new order or booking under the first one's numbers would overwrite it.
  private func refuseSecondProcedure() throws {
    guard fields.namesAnotherProcedure(than: order.procedureCode), placesAnother || booksAnother else { return }
    throw fields.procedure.fault(
      .duplicateKey, "the order has another procedure; send a change or a new filler number")
  }

  private var placesAnother: Bool {
    let first = order.statusHistory.first ?? StatusStep()
    // A filler may pass the order on, with its own number and code.
    let hasOwnNumber = !fields.filler.or(fields.accession(by: change.rules)).isEmpty
    guard fields.isNew, first.source == stamp.sender || !hasOwnNumber else { return false }
    if let placed = order.placedCode { return fields.namesAnotherProcedure(than: placed) }
    // A change may have overtaken the message that places the order.
    return first.event?.contains("^O") == true && !order.isLate(change.stamp(.opening), for: \.procedureCode)
  }

  private var booksAnother: Bool {
    let isBooked = order.scheduledDatetime != nil && order.appointmentNumber != nil
    return change.event == "S12" && isBooked && !order.isLate(stamp, for: \.appointmentNumber)
  }

  private func write(_ details: OrderDetails, as decision: OrderDecision) {
    let weight = decision.weight
    order.set(\.appointmentNumber, fields.booking[1].text, by: stamp)
    order.set(\.heldAt, request.isHeld.map { $0 ? order.heldAt ?? time.iso : "" }, by: stamp)
    details.write(to: order, by: change.stamp(weight), isAppointment: request.isAppointment)
    if request.role == .placing { order.placedCode = order.placedCode ?? fields.procedureCode.text }
    if weight != .copy, details.wasLeftOut(of: order) {
      change.warn("\(fields.procedure.place.segment): the message is late; what a later one said stays")
    }
  }

  /// Worklists, study, bill, doubts and notices follow from the order as it now is.
  private func updateDerived(since before: Order, _ details: OrderDetails, weight: Stamp.Weight) async throws {
    // Until a message confirms what a scanner has completed, another procedure is no correction.
    let wasCompleted = before.completedAt != nil && before.statusBeforeScanner == nil
    if wasCompleted, ProcedureName(order).contradicts(ProcedureName(before)) { order.procedureCorrectedAt = time.iso }
    order.putOnWorklists(at: time)
    try await set.updateStudy(of: order, at: time)
    try await change.bill(of: order).update()
    try await OrderReview(order: order, before: before, change: change).review(details, of: request, weight: weight)
    guard order.completedAt != nil || request.hasReport else { return }
    try await set.updateNotices(of: order)
    if order.doubtKinds.contains(.otherProcedure) {
      change.warn("OBR-4: the report and its order name different procedures")
    }
  }
}

extension ChartChange {
  func updateOrders(_ group: HL7Message, of patient: Patient, in encounter: String?) async throws {
    if type == "DFT" { return try await postCharges(group, of: patient, in: encounter) }
    var seen: Set<RecordKey> = []
    let orders = try orderFields(in: group)
    for (fields, shared) in zip(orders, try SharedText.all(in: orders)) {
      try await takeOverWithdrawnOrder(fields, for: patient)
      let order = try await order(fields, of: patient.patientID)
      guard seen.insert(order.key).inserted else {
        throw fields.group.segments[0][3].fault(
          .duplicateKey, "two orders of the message need different filler numbers")
      }
      try await OrderChange(fields, of: order, beside: group, by: self).apply(in: encounter, sharing: shared)
    }
  }

  func orderFields(in group: HL7Message) throws -> [OrderFields] {
    // SCH precedes the patient.
    if type == "SIU" { return try message.groups(of: "SCH").map { OrderFields(group: $0) } }
    let documents = type == "MDM" ? try group.groups(of: "TXA") : []
    if documents.count > 1 { throw documents[1]["TXA"][1].fault(.segmentSequence, "send one document in a message") }
    let groups = group.orders.isEmpty ? documents : group.orders
    if groups.isEmpty {
      throw HL7Fault(.segmentSequence, at: HL7Place(type == "ORU" ? "OBR" : "ORC"), "the segment is missing")
    }
    return groups.map { OrderFields(group: $0, referrer: documents.first) }
  }
}
