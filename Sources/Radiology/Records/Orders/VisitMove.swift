internal import HL7

/// ADT A45. Each MRG names the wrong patient, and the visit or the orders that belong to the patient of the PID.
struct VisitMove {
  let patient: Patient
  let change: ChartChange

  func apply(_ group: HL7Message) async throws {
    let record = try IdentifierList(group["PID"][3], of: change).record
    for part in try group.groups(of: "MRG") {
      let source = try await PriorNumbers(part, beside: record, of: change).holder()
      if source == patient {
        change.warn("MRG-1: this is the same patient; nothing is moved")
      } else if part.orders.isEmpty {
        try await moveVisit(part, from: source)
      } else {
        try await moveOrders(part, from: source)
      }
    }
  }

  private func moveOrders(_ part: HL7Message, from source: Patient) async throws {
    var orders: [Order] = []
    for fields in part.orders.map({ OrderFields(group: $0) }) {
      guard let order = try await change.existingOrder(fields, of: source.patientID) else {
        throw fields.filler.or(fields.placer).fault(.unknownKey, "the patient of MRG-1 has no such order")
      }
      if !orders.contains(order) { orders.append(order) }
    }
    let encounter = part["PV1"][19][1].isEmpty ? nil : try await change.updateEncounter(part, of: patient)
    try await OrderMove(from: source, to: patient, by: change).move(orders, into: encounter)
  }

  private func moveVisit(_ part: HL7Message, from source: Patient) async throws {
    let old = part["MRG"][5].or(part["PV1"][19]).or(part["MRG"][3])
    let new = part["PV1"][19].or(old)
    guard old[1].text != nil else { throw part["MRG"][5].fault(.missingField, "the visit number is missing") }
    let visit = try await visit(old, of: source)
    let known = try await self.visit(new, of: patient)
    guard visit.exists else {
      if known.exists { return change.warn("\(old.place): the patient has this visit already; nothing is moved") }
      throw old.fault(.unknownKey, "the patient of MRG-1 has no such visit; name its orders in ORC segments")
    }
    let moved = try await OrderMove(from: source, to: patient, by: change).move(visit, as: known.id)
    moved.visitNumber = new[1].text
    if moved.encounterStatus != .planned { patient.lastEncounterId = patient.lastEncounterId ?? moved.id }
  }

  private func visit(_ number: HL7Value, of patient: Patient) async throws -> Encounter {
    let id = try await change.encounterID(number, of: patient) ?? ""
    return try await change.set.item(Encounter.self, id, of: patient.patientID)
  }
}
