internal import HL7
internal import Items

extension ChartChange {
  private static let priorities: [String: String] = [
    "S": "STAT", "A": "URGENT", "P": "URGENT", "T": "URGENT", "C": "ROUTINE", "R": "ROUTINE",
  ]
  /// HL7's service sections whose modality DICOM abbreviates differently.
  private static let modalities: [String: String] = ["NMR": "MR", "NMS": "NM", "RUS": "US", "VUS": "US", "RX": "DX"]

  func updateOrders(_ group: HL7Message, of patient: RecordItem, in encounter: String?) async throws {
    // SCH precedes the patient.
    let groups: [HL7Message] = type == "SIU" ? try message.groups(of: "SCH") : group.orders
    if groups.isEmpty {
      throw HL7Fault(.segmentSequence, at: HL7Place(type == "ORU" ? "OBR" : "ORC"), "the segment is missing")
    }
    var seen: Set<RecordKey> = []
    for fields: OrderFields in groups.map(OrderFields.init) {
      let order: RecordItem = try await order(fields, of: patient.patientID)
      guard seen.insert(order.key).inserted else {
        throw fields.group.segments[0][3].fault(
          .duplicateKey, "two orders of the message need different filler numbers")
      }
      order["encounterId"] = order["encounterId"] ?? encounter
      if try endsOnlyAppointment(of: order, fields) {
        dropAppointment(of: order, fields)
        continue
      }
      order.set("appointmentNumber", fields.booking[1].text, asOf: time.ms)
      let isStale: Bool = try advance(order, fields)
      try copyDetails(fields, to: order, asOf: isStale || type == "ORU" ? 0 : time.ms)
      index(order)
      try await updateStudy(of: order)
      try await bill(order)
      if type == "ORU" { try await updateReport(fields, of: order) }
    }
  }

  /// An order that was placed can be booked again. Numbers that only appointments have set have no time.
  private func endsOnlyAppointment(of order: RecordItem, _ fields: OrderFields) throws -> Bool {
    guard type == "SIU", try fields.wanted(type: type, event: event).state == .cancelled else { return false }
    return ["placerNumber", "fillerNumber", "accessionNumber"].contains { order.timeMs(of: $0) > 0 }
  }

  private func dropAppointment(of order: RecordItem, _ fields: OrderFields) {
    if let booked: String = order["appointmentNumber"], booked != fields.booking[1].text ?? booked {
      return warn("SCH-2: the order has another appointment, which stays")
    }
    order.set("scheduledDatetime", "", asOf: time.ms)
    index(order)
  }

  /// Returns whether the message is stale: its state is an earlier one, although its time is not.
  private func advance(_ order: RecordItem, _ fields: OrderFields) throws -> Bool {
    let (asked, field): (OrderState?, HL7Value) = try fields.wanted(type: type, event: event)
    guard let wanted: OrderState = asked ?? (order["orderStatus"] == nil ? .pending : nil) else { return false }
    let present: OrderState = order["orderStatus"].flatMap(OrderState.init) ?? .pending
    switch present.step(to: wanted, laterByMs: time.ms - order.timeMs(of: "orderStatus")) {
    case .illegal: throw field.fault(.application, "a \(present.rawValue) order cannot become \(wanted.rawValue)")
    case .late:
      warn("\(field.place): the message is late; the order stays \(present.rawValue)")
      if wanted == .pending { order["createdAt"] = min(order["createdAt"] ?? time.iso, time.iso) }
      // A change of details often repeats the last status that its sender knows.
      return !fields.changesDetails && time.ms >= order.timeMs(of: "orderStatus")
    case .allowed:
      // Many senders leave the time of the order's first message in ORC-9.
      let stated: HL7Time = try moment(fields.group["ORC"][9]) ?? time
      let moment: HL7Time = stated.iso > order["statusAt"] ?? "" ? stated : time
      if present != wanted, let name: String = wanted.timeAttribute { order[name] = moment.iso }
      if wanted == .completed, present != wanted { order["serviceDate"] = moment.day(in: zone) }
      setStatus("orderStatus", of: order, to: wanted.rawValue, at: moment)
      return false
    }
  }

  private func copyDetails(_ fields: OrderFields, to order: RecordItem, asOf ms: Int) throws {
    try copy(
      [
        "procedureCode": fields.procedure[1], "procedureDescription": fields.procedure[2], "modality": fields.modality,
        "clinicalIndication": fields.indication, "dicomStudyUid": fields.studyUID,
      ], to: order, asOf: ms)
    order["modality"] = order["modality"].map { Self.modalities[$0.uppercased()] ?? $0.uppercased() }
    order.set("orderingPhysician", try physician(fields.physician), asOf: ms)
    order.set("priority", word(fields.priority, Self.priorities), asOf: ms)
    order.set("scheduledDatetime", try timeChange(fields.start), asOf: ms)
    if let charge: String = fields.charge.text, Self.amount(charge) == nil {
      throw fields.charge.fault(.dataType, "the charge is no amount such as 120.50")
    }
    order.set("charge", fields.charge.change, asOf: ms)
    order["priority"] = order["priority"] ?? "ROUTINE"
    order.require("orderingPhysician", "procedureCode")
  }

  /// Puts the order on the worklists by status and by modality.
  private func index(_ order: RecordItem) {
    let id: String = order["orderId"] ?? ""
    order["GSI1PK"] = "STATUS#\(order["orderStatus"] ?? "")"
    order["GSI1SK"] = "\(order["statusAt"] ?? time.iso)#\(id)"
    (order["GSI2PK"], order["GSI2SK"]) = (nil, nil)
    guard let modality: String = order["modality"], let start: String = order["scheduledDatetime"] else { return }
    (order["GSI2PK"], order["GSI2SK"]) = ("MODALITY#\(modality)", "\(start)#\(id)")
  }

  private func updateStudy(of order: RecordItem) async throws {
    guard order["startedAt"] ?? order["completedAt"] != nil, let accession: String = order["accessionNumber"] else {
      return
    }
    let study: RecordItem = try await entity("STUDY", accession, of: order.patientID)
    if let earlier: String = order.stored?["accessionNumber"]?.recordText, earlier != accession, study.stored == nil {
      let renamed: RecordItem = try await set.item(RecordKey(patient: order.patientID, "STUDY#\(earlier)"))
      if renamed["orderId"] == order["orderId"] { (study.attributes, renamed.attributes) = (renamed.attributes, [:]) }
    }
    for name: String in ["accessionNumber", "orderId", "encounterId", "dicomStudyUid", "modality", "procedureCode"] {
      study[name] = order[name]
    }
    study["studyStatus"] = ["COMPLETED": "AVAILABLE", "CANCELLED": "CANCELLED"][order["orderStatus"]] ?? "ACQUIRING"
  }

  /// A completed order with a charge gets one billing entry. From then on the entry belongs to the billing office.
  private func bill(_ order: RecordItem) async throws {
    guard order["serviceDate"] != nil, let amount: Number = order["charge"].flatMap(Self.amount) else { return }
    let id: String = "t\((order["orderId"] ?? "").dropFirst())"
    let entry: RecordItem = try await entity("BILLING", id, of: order.patientID)
    guard entry.stored == nil else { return }
    for name: String in ["orderId", "encounterId", "procedureCode", "serviceDate"] { entry[name] = order[name] }
    (entry["transactionId"], entry["paymentStatus"]) = (id, "PENDING")
    entry.attributes["chargeAmount"] = .number(amount)
  }

  /// Nil unless it fits the mirror's DECIMAL(10, 2).
  private static func amount(_ text: String) -> Number? {
    let whole: Substring = text.prefix { $0 != "." }
    guard text.allSatisfy({ $0.isNumber || $0 == "." }), whole.count <= 8,
      text.dropFirst(whole.count + 3).allSatisfy({ $0 == "0" })
    else { return nil }
    return try? Number(parsing: Array(text.utf8))
  }
}
