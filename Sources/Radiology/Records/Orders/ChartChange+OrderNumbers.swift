internal import HL7

/// A placer, filler, accession, appointment or document number.
private struct OrderNumber {
  enum Kind {
    case filler, placer, accession, appointment, document
  }

  let kind: Kind
  let text: String
  let namespace: String
  let field: HL7Value
  /// An appointment's number in the place of an order's. It may come from another counter, so it is nobody's own.
  let isStandIn: Bool

  /// It leads to the order, which may have several of its kind.
  var isReference: Bool { kind == .appointment || kind == .document }

  var attribute: TextAttribute {
    switch kind {
    case .filler: Order.schema.fillerNumber
    case .placer: Order.schema.placerNumber
    case .accession: Order.schema.accessionNumber
    case .appointment: Order.schema.appointmentNumber
    case .document: Report.schema.documentNumber
    }
  }

  var key: RecordKey { RecordKey(orderNumber: text, attribute.name) }

  func isHeld(by order: Order) -> Bool { order.item.text(attribute) == text }
}

/// Which order a message means. Any of its numbers finds it.
extension ChartChange {
  /// The order, created if it is unknown: its first message may still be on its way.
  func order(_ fields: OrderFields, of patient: String) async throws -> Order {
    let numbers: [OrderNumber] = try numbers(fields)
    let parts: [String] = numbers.flatMap { [$0.attribute.name, $0.text, $0.namespace] }
    let id: String = try await findOrder(numbers, fields, of: patient) ?? "o-\(RecordKey.digest([patient] + parts))"
    let order = try await entity(Order.self, id, of: patient)
    let isUnknown = order.isNew && order.orderId == nil
    if isUnknown, numbers[0].kind == .document { throw missingNumber(fields) }
    if isUnknown, !fields.isNew { warn("\(numbers[0].field.place): the order was unknown and is created") }
    order.orderId = id
    for number: OrderNumber in numbers where !number.isStandIn || order.isNew {
      try await list(id, of: patient, under: number)
      // An appointment's own number may have stood in. The order's real one replaces it.
      if !number.isReference {
        order.item.set(named: number.attribute.name, number.text, by: stamp(type == "SIU" ? .copy : .statement))
      }
    }
    return order
  }

  /// The id of a form's order. A form creates none.
  func knownOrder(_ fields: OrderFields, of patient: String) async throws -> String? {
    let isNamed = fields.namesOrder(by: rules)
    guard isNamed || fields.document[12].or(fields.document[13])[1].text != nil else { return nil }
    // The order's own message brings the form.
    if !["MDM", "ORU", "ADT", "DFT"].contains(type) { return try await order(fields, of: patient).orderId }
    let numbers = try numbers(fields)
    let id = try await findOrder(numbers, fields, of: patient)
    if id == nil, isNamed { warn("\(numbers[0].field.place): the order is unknown; the form is filed without one") }
    return id
  }

  /// The patient's order with these numbers, if there is one.
  func existingOrder(_ fields: OrderFields, of patient: String) async throws -> Order? {
    guard let id = try await findOrder(try numbers(fields), fields, of: patient) else { return nil }
    return try await set.item(Order.self, id, of: patient)
  }

  /// A sender that filed a report under the wrong patient withdraws it, and sends it again under the right one.
  ///
  /// Nobody has asked for a move, so any doubt leaves the order where it is. Images of its first patient are such a doubt.
  func takeOverWithdrawnOrder(_ fields: OrderFields, for patient: Patient) async throws {
    guard type == "ORU" || type == "MDM", fields.content.contains(where: { $0.name == "OBX" }),
      event != "T11", fields.isSigned
    else { return }
    let numbers = try numbers(fields)
    guard [.filler, .placer].contains(numbers[0].kind) else { return }
    let entries = OrderList(try await set.item(numbers[0].key)).orders.filter { holds(numbers[0], $0) }
    guard entries.count == 1, let id = entries[0].orderId, let holder = entries[0].leadsTo, holder != patient.patientID
    else { return }
    let source = try await patientIndex.follow(holder).patient
    guard source != patient else { return }
    let order = try await set.item(Order.self, id, of: source.patientID)
    let report = try await set.report(of: order)
    guard report.versionCount > 1, !report.hasText, order.studies.isEmpty,
      !report.isLate(stamp(.statement), for: \.reportStatus), fits(order, numbers, fields)
    else { return }
    // After a correction that only removed its lines, the same text would count as an outdated copy.
    if order.resultCancelledAt == nil, type == "ORU" { try await withdraw(report, asOf: time) }
    try await OrderMove(from: source, to: patient, by: self).move([order], into: nil)
    warn("\(numbers[0].field.place): the order has moved here from another patient")
  }

  func expectNumbers(_ fields: OrderFields) throws { set.expect(try numbers(fields).map(\.key)) }

  /// The request that reads an order also reads what belongs to it.
  private func expectItems(ofOrder id: String, _ fields: OrderFields, of patient: String) {
    set.expect([Charge.key(Order.chargeID(for: id), of: patient)])
    if let accession = fields.accession(by: rules)[1].text { set.expect([Study.key(accession, of: patient)]) }
    let report = Order.reportID(for: id)
    set.expect([Report.key(report, of: patient)])
    guard type == "ORU" else { return }
    set.expect([VersionItem.key(ReportVersion.id(1, of: report), of: patient)])
  }

  private func list(_ id: String, of patient: String, under number: OrderNumber) async throws {
    let pointer = OrderList(try await set.item(number.key))
    if let known = pointer.orders.firstIndex(where: { $0.orderId == id && $0.standIn == nil }) {
      // The entries of earlier releases name no patient.
      if pointer.orders[known].leadsTo == nil { pointer.orders[known].leadsTo = patient }
      return
    }
    var entry = OrderListEntry([
      \.orderId: id, \.leadsTo: patient, \.namespace: number.namespace, \.facility: envelope.facility,
    ])
    if number.isStandIn { entry.standIn = "true" }
    pointer.entityType = "NUMBER"
    pointer.orders = pointer.orders.filter { $0.orderId != id } + [entry]
  }

  private func numbers(_ fields: OrderFields) throws -> [OrderNumber] {
    let named: [(OrderNumber.Kind, HL7Value)] = [
      (.filler, fields.filler), (.placer, fields.placer), (.accession, fields.accession(by: rules)),
      (.appointment, fields.booking), (.document, fields.document[12]), (.document, fields.document[13]),
    ]
    let numbers: [OrderNumber] = try named.compactMap { kind, field in
      guard let text: String = try identifierText(field[1]) else { return nil }
      return OrderNumber(
        kind: kind, text: text, namespace: try identifierText(field[2]) ?? "", field: field,
        isStandIn: fields.isBareAppointment && kind != .appointment)
    }
    guard numbers.isEmpty else { return numbers.filter { !$0.isStandIn } + numbers.filter(\.isStandIn) }
    throw missingNumber(fields)
  }

  private func missingNumber(_ fields: OrderFields) -> HL7Fault {
    let segment = fields.group.segments[0]
    let field = segment[["TXA": 15, "FT1": 23][segment.name] ?? 2]
    return field.fault(.missingField, "there is no placer, filler or accession number")
  }

  private func findOrder(_ numbers: [OrderNumber], _ fields: OrderFields, of patient: String) async throws -> String? {
    var ambiguous: OrderNumber?
    // One document may report on several orders, so its number counts only if there is no other.
    for number in numbers where number.kind != .document || numbers[0].isReference {
      let fitting = try await orders(with: number, fields, of: patient).filter { fits($0, numbers, fields) }
      let exact = fitting.filter { order in numbers.allSatisfy { $0.isHeld(by: order) } }
      if fitting.count == 1 || exact.count == 1 { return (exact.first ?? fitting[0]).orderId }
      if fitting.count > 1 { ambiguous = number }
    }
    if let ambiguous { throw ambiguous.field.fault(.duplicateKey, "several orders have this number; add the filler's") }
    return nil
  }

  /// One request may become several orders, and several orders may share an accession. Another number tells them apart.
  private func fits(_ order: Order, _ numbers: [OrderNumber], _ fields: OrderFields) -> Bool {
    var shared: [OrderNumber] = numbers.filter {
      !$0.isStandIn && !$0.isReference && order.item.timeMs(named: $0.attribute.name) > 0
    }
    if shared.first?.kind == .filler, !isFurtherProcedure(fields, beside: order) {
      shared.removeAll { $0.kind == .accession }
    }
    // A change of details may replace the lesser numbers.
    return shared.prefix(fields.changesDetails ? 1 : shared.count).allSatisfy { $0.isHeld(by: order) }
  }

  /// Some fillers give all procedures of a request one number, and an accession number each.
  private func isFurtherProcedure(_ fields: OrderFields, beside order: Order) -> Bool {
    fields.namesAnotherProcedure(than: order.procedureCode)
      || (fields.isNew && !order.isLate(stamp(.statement), for: \.accessionNumber))
  }

  /// Whether no other patient's order may have the number.
  private func holds(_ number: OrderNumber, _ entry: OrderListEntry) -> Bool {
    guard !number.isStandIn, entry.standIn == nil else { return false }
    let bothNamed = !number.namespace.isEmpty && entry.namespace != ""
    return bothNamed ? entry.namespace == number.namespace : entry.facility == envelope.facility
  }

  private func orders(with number: OrderNumber, _ fields: OrderFields, of patient: String) async throws -> [Order] {
    var found: [Order] = []
    var isTaken: Bool = false
    for entry in OrderList(try await set.item(number.key)).orders {
      let bothNamed: Bool = !number.namespace.isEmpty && entry.namespace != ""
      if bothNamed, entry.namespace != number.namespace { continue }
      if type != "SIU" { expectItems(ofOrder: entry.orderId ?? "", fields, of: patient) }
      let order = try await set.item(Order.self, entry.orderId ?? "", of: patient)
      if !order.isBlank { found.append(order) }
      isTaken = isTaken || holds(number, entry)
    }
    if found.isEmpty, isTaken {
      throw number.field.fault(.duplicateKey, "this is the number of another patient's order; ADT A45 moves it")
    }
    return found
  }
}
