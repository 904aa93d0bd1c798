internal import HL7

/// A placer, filler, accession, appointment or document number.
private struct OrderNumber {
  let attribute: String
  let text: String
  let namespace: String
  let field: HL7Value
  /// An appointment's number in the place of an order's. It may come from another counter, so it is nobody's own.
  let isStandIn: Bool

  /// It leads to the order, which may have several of its kind.
  var isReference: Bool { attribute == "appointmentNumber" || attribute == "documentNumber" }

  var key: RecordKey { RecordKey(orderNumber: text, attribute) }
}

/// Which order a message means. Any of its numbers finds it.
extension ChartChange {
  /// The order, created if it is unknown: its first message may still be on its way.
  func order(_ fields: OrderFields, of patient: String) async throws -> RecordItem {
    let numbers: [OrderNumber] = try numbers(fields)
    let parts: [String] = numbers.flatMap { [$0.attribute, $0.text, $0.namespace] }
    let id: String = try await findOrder(numbers, fields, of: patient) ?? "o-\(RecordKey.digest([patient] + parts))"
    let order: RecordItem = try await entity("ORDER", id, of: patient)
    if order.stored == nil, numbers[0].attribute == "documentNumber" { throw missingNumber(fields) }
    if order.stored == nil, !fields.isNew { warn("\(numbers[0].field.place): the order was unknown and is created") }
    order["orderId"] = id
    for number: OrderNumber in numbers where !number.isStandIn || order.stored == nil {
      try await list(id, of: patient, under: number)
      // An appointment's own number may have stood in. The order's real one replaces it.
      if !number.isReference { order.set(number.attribute, number.text, asOf: type == "SIU" ? 0 : time.ms) }
    }
    return order
  }

  /// The id of a form's order. A form creates none.
  func knownOrder(_ fields: OrderFields, of patient: String) async throws -> String? {
    let isNamed = fields.namesOrder(by: rules)
    guard isNamed || fields.document[12].or(fields.document[13])[1].text != nil else { return nil }
    // The order's own message brings the form.
    if !["MDM", "ORU", "ADT", "DFT"].contains(type) { return try await order(fields, of: patient)["orderId"] }
    let numbers = try numbers(fields)
    let id = try await findOrder(numbers, fields, of: patient)
    if id == nil, isNamed { warn("\(numbers[0].field.place): the order is unknown; the form is filed without one") }
    return id
  }

  func expectNumbers(_ fields: OrderFields) throws { set.expect(try numbers(fields).map(\.key)) }

  /// The request that reads an order also reads what belongs to it.
  private func expectItems(ofOrder id: String, _ fields: OrderFields, of patient: String) {
    var sorts = ["BILLING#t\(id.dropFirst())"]
    if let accession = fields.accession(by: rules)[1].text { sorts.append("STUDY#\(accession)") }
    if type == "ORU" { sorts += ["REPORT#r\(id.dropFirst())", "VERSION#r\(id.dropFirst())#001"] }
    set.expect(sorts.map { RecordKey(patient: patient, $0) })
  }

  private func list(_ id: String, of patient: String, under number: OrderNumber) async throws {
    let pointer: RecordItem = try await set.item(number.key)
    if let known = pointer[list: "orders"].firstIndex(where: { $0["orderId"] == id && $0["standIn"] == nil }) {
      // The entries of earlier releases name no patient.
      if pointer[list: "orders"][known]["leadsTo"] == nil { pointer[list: "orders"][known]["leadsTo"] = patient }
      return
    }
    var entry = ["orderId": id, "leadsTo": patient, "namespace": number.namespace, "facility": envelope.facility]
    if number.isStandIn { entry["standIn"] = "true" }
    pointer["entityType"] = "NUMBER"
    pointer[list: "orders"] = pointer[list: "orders"].filter { $0["orderId"] != id } + [entry]
  }

  private func numbers(_ fields: OrderFields) throws -> [OrderNumber] {
    let named: [(String, HL7Value)] = [
      ("fillerNumber", fields.filler), ("placerNumber", fields.placer),
      ("accessionNumber", fields.accession(by: rules)),
      ("appointmentNumber", fields.booking), ("documentNumber", fields.document[12]),
      ("documentNumber", fields.document[13]),
    ]
    let numbers: [OrderNumber] = try named.compactMap { (attribute: String, field: HL7Value) in
      guard let text: String = try identifierText(field[1]) else { return nil }
      return OrderNumber(
        attribute: attribute, text: text, namespace: try identifierText(field[2]) ?? "", field: field,
        isStandIn: fields.isBareAppointment && attribute != "appointmentNumber")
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
    for number in numbers where number.attribute != "documentNumber" || numbers[0].isReference {
      let fitting: [RecordItem] = try await orders(with: number, fields, of: patient).filter {
        fits($0, numbers, fields)
      }
      let exact: [RecordItem] = fitting.filter { order in numbers.allSatisfy { order[$0.attribute] == $0.text } }
      if fitting.count == 1 || exact.count == 1 { return (exact.first ?? fitting[0])["orderId"] }
      if fitting.count > 1 { ambiguous = number }
    }
    if let ambiguous { throw ambiguous.field.fault(.duplicateKey, "several orders have this number; add the filler's") }
    return nil
  }

  /// One request may become several orders, and several orders may share an accession. Another number tells them apart.
  private func fits(_ order: RecordItem, _ numbers: [OrderNumber], _ fields: OrderFields) -> Bool {
    var shared: [OrderNumber] = numbers.filter {
      !$0.isStandIn && !$0.isReference && order.timeMs(of: $0.attribute) > 0
    }
    if shared.first?.attribute == "fillerNumber", !isFurtherProcedure(fields, beside: order) {
      shared.removeAll { $0.attribute == "accessionNumber" }
    }
    // A change of details may replace the lesser numbers.
    return shared.prefix(fields.changesDetails ? 1 : shared.count).allSatisfy { order[$0.attribute] == $0.text }
  }

  /// Some fillers give all procedures of a request one number, and an accession number each.
  private func isFurtherProcedure(_ fields: OrderFields, beside order: RecordItem) -> Bool {
    fields.namesAnotherProcedure(than: order["procedureCode"])
      || (fields.isNew && time.ms >= order.timeMs(of: "accessionNumber"))
  }

  private func orders(with number: OrderNumber, _ fields: OrderFields, of patient: String) async throws -> [RecordItem]
  {
    var found: [RecordItem] = []
    var isTaken: Bool = false
    for entry: [String: String] in try await set.item(number.key)[list: "orders"] {
      let bothNamed: Bool = !number.namespace.isEmpty && entry["namespace"] != ""
      if bothNamed, entry["namespace"] != number.namespace { continue }
      if type != "SIU" { expectItems(ofOrder: entry["orderId"] ?? "", fields, of: patient) }
      let order: RecordItem = try await set.item(RecordKey(patient: patient, "ORDER#\(entry["orderId"] ?? "")"))
      if !order.isBlank { found.append(order) }
      if number.isStandIn || entry["standIn"] != nil { continue }
      isTaken = isTaken || bothNamed || entry["facility"] == envelope.facility
    }
    if found.isEmpty, isTaken {
      throw number.field.fault(.duplicateKey, "this is the number of another patient's order")
    }
    return found
  }
}
