internal import HL7
internal import Items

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
      try await update(order, fields, in: encounter, beside: group, sharing: shared)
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

  /// - Parameter group: all segments about the patient.
  func update(
    _ order: Order, _ fields: OrderFields, in encounter: String?, beside group: HL7Message,
    sharing shared: SharedText = SharedText()
  ) async throws {
    var request = try OrderRequest(fields, type: type, event: event)
    // Without a replacement order beside it, RP itself names the new procedure.
    if fields.control[1].text == "RP", group.orders.count == 1, !request.hasReport,
      fields.namesAnotherProcedure(than: order.procedureCode)
    {
      request.state = nil
    }
    // The last visit of the patient says nothing about an order that has come from another chart.
    let isVisitGuessed = order.reassignedAt != nil && Self.visitNumber(in: group)[1].text == nil
    if !isVisitGuessed { order.encounterId = order.encounterId ?? encounter }
    let general = group.segments.prefix { type != "SIU" && !["ORC", "OBR", "TXA", "FT1"].contains($0.name) }
    try await addNotes(Array(general) + (request.hasReport ? [] : fields.content), to: order)
    // The diagnoses of a DFT message follow all of its charges.
    let own = type == "DFT" ? group.segments : Array(general) + fields.group.segments
    try await ClinicalChange.addReasons(own, to: order, by: self)
    if request.state != .cancelled || order.isNew { try fields.refuseSecondExamination() }
    if type == "SIU", request.state == .cancelled, wasPlaced(order) { return dropAppointment(of: order, fields) }
    let onlyFillsIn = request.hasReport || type == "ORU" || type == "DFT"
    if !onlyFillsIn { try refuseSecondProcedure(fields, of: order) }
    order.set(\.appointmentNumber, fields.booking[1].text, asOf: time.ms)
    try await ScannerCompletion(order: order, change: self).note(&request)
    let cancellation = ResultCancellation(order: order, fields: fields, change: self)
    try await cancellation.note(&request)
    let procedure = ProcedureName(order)
    let wasCompleted = order.completedAt != nil && order.asRead?.statusBeforeScanner == nil
    let isStale = try advance(order, fields, request)
    order.set(\.heldAt, request.isHeld.map { $0 ? order.heldAt ?? time.iso : "" }, asOf: time.ms)
    try copyDetails(fields, to: order, asOf: isStale || onlyFillsIn ? 0 : time.ms)
    if request.hasReport { try await updateReport(fields, of: order, sharing: shared) }
    try await cancellation.settle(after: request)
    order.putOnWorklists(at: time)
    try await set.updateStudy(of: order, at: time)
    try await updateBill(of: order, billedAs: procedure.code ?? "")
    if wasCompleted, ProcedureName(order).contradicts(procedure) { order.procedureCorrectedAt = time.iso }
    if order.completedAt != nil || request.hasReport { try await updateNotices(of: order) }
  }

  /// Tells the readers of the order's report what has become of the order.
  func updateNotices(of order: Order) async throws {
    let report = try await set.report(of: order)
    guard report.exists else { return }
    let billed = order.procedureCorrectedAt == nil ? [] : try await bill(of: order).openEntries()
    let notices = OrderNotice.all(of: order, beside: report, billedCodes: billed.map(\.procedureCode))
    OrderNotice.show(notices, in: report)
    if notices.contains(.otherProcedure) { warn("OBR-4: the report and its order name different procedures") }
    // Filing follows reports, and prints the order's procedure if the report names none.
    if order.item.hasChanged([Order.schema.procedureCorrectedAt]) { report.revision += 1 }
  }

  /// A second new order or booking under the first one's numbers would overwrite it.
  private func refuseSecondProcedure(_ fields: OrderFields, of order: Order) throws {
    defer { if fields.isNew { order.placedCode = order.placedCode ?? fields.procedureCode.text } }
    guard fields.namesAnotherProcedure(than: order.procedureCode) else { return }
    let first = order.statusHistory.first ?? StatusStep()
    // A filler may pass the order on, with its own number and code.
    let isPassedOn = first.source != envelope.sender && !fields.filler.or(fields.accession(by: rules)).isEmpty
    let followsOrder = time.ms >= order.timeMs(of: \.procedureCode) && first.event?.contains("^O") == true
    let placesAnother = fields.isNew && (order.placedCode.map(fields.namesAnotherProcedure) ?? followsOrder)
    let booksAnother =
      event == "S12" && order.scheduledDatetime != nil && time.ms >= order.timeMs(of: \.appointmentNumber)
      && order.appointmentNumber != nil
    guard (placesAnother && !isPassedOn) || booksAnother else { return }
    throw fields.procedure.fault(
      .duplicateKey, "the order has another procedure; send a change or a new filler number")
  }

  /// An order that was placed can be booked again. Numbers that only appointments have set have no time.
  private func wasPlaced(_ order: Order) -> Bool {
    let numbers: [Order.TextField] = [\.placerNumber, \.fillerNumber, \.accessionNumber]
    return numbers.contains { order.timeMs(of: $0) > 0 }
  }

  private func dropAppointment(of order: Order, _ fields: OrderFields) {
    if let booked: String = order.appointmentNumber, booked != fields.booking[1].text ?? booked {
      return warn("SCH-2: the order has another appointment, which stays")
    }
    order.set(\.scheduledDatetime, "", asOf: time.ms)
    if order.scheduledDatetime == nil { order.scheduledDate = nil }
    order.putOnWorklists(at: time)
  }

  /// Returns whether the message is stale: its state is an earlier one, although its time is not.
  private func advance(_ order: Order, _ fields: OrderFields, _ request: OrderRequest) throws -> Bool {
    let (asked, field) = (request.state, request.field)
    guard let wanted: OrderState = asked ?? (order.text(\.orderStatus) == nil ? .pending : nil) else { return false }
    let present = order.stateBeforeImages ?? order.orderStatus ?? .pending
    switch present.step(to: wanted, laterByMs: time.ms - order.timeMs(of: \.orderStatus)) {
    case .illegal: throw field.fault(.application, "a \(present.rawValue) order cannot become \(wanted.rawValue)")
    case .late:
      warn("\(field.place): the message is late; the order stays \(order.text(\.orderStatus) ?? "")")
      if wanted == .pending { order.createdAt = min(order.createdAt ?? time.iso, time.iso) }
      // A change of details often repeats the last status that its sender knows.
      return !fields.changesDetails && time.ms >= order.timeMs(of: \.orderStatus)
    case .allowed where order.stateBeforeImages != nil && wanted.isBeforeStart:
      order.stateBeforeImages = wanted
      order.set(\.orderStatus, to: order.orderStatus, asOf: time.ms)
    case .allowed: try move(order, from: present, to: wanted, fields, request)
    }
    return false
  }

  private func move(
    _ order: Order, from present: OrderState, to wanted: OrderState, _ fields: OrderFields, _ request: OrderRequest
  ) throws {
    let arrival = order.takeStartByImages()
    // Many senders leave the time of the order's first message in ORC-9.
    let stated: HL7Time = try moment(fields.group["ORC"][9]) ?? time
    var moment: HL7Time = stated.iso > order.statusAt ?? "" ? stated : time
    if wanted == .completed, present != wanted {
      order.serviceDate = moment.day(in: rules.siteZone ?? zone)
      // In an order, OBR-7 alone is often the time that was asked for.
      if request.hasReport || order.isNew || !fields.request[8].isEmpty {
        moment = try dateExamination(order, fields) ?? moment
      }
    }
    if present != wanted, let attribute = wanted.timeAttribute { order[attribute] = moment.iso }
    setStatus(\.orderStatus, of: order, to: wanted, at: moment)
    if let arrival, arrival <= moment.iso || wanted == .cancelled { order.startedAt = order.startedAt ?? arrival }
  }

  /// Returns the examination's end, if the message tells it.
  private func dateExamination(_ order: Order, _ fields: OrderFields) throws -> HL7Time? {
    let (first, last) = (fields.examined.or(fields.request[8]), fields.request[8].or(fields.examined))
    guard let start = try moment(first), let end = try moment(last) else { return nil }
    guard end.ms <= time.ms + RecordLimits.futureMsMax else {
      warn("\(last.place): the time is after the message; the message's time counts")
      return nil
    }
    order.serviceDate = try day(first)
    order.completedDate = try bareDay(last)
    if start.ms < end.ms { order.startedAt = order.startedAt ?? start.iso }
    return end
  }
}
