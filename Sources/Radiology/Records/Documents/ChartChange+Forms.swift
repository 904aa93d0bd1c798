internal import HL7

/// Finds the *forms* of a message: consent forms, and documents without an order. A form must never pass for a report.
extension ChartChange {
  /// Returns the segments that are left for orders and reports; nil if the message brought only forms.
  func fileForms(_ group: HL7Message, of patient: Patient) async throws -> HL7Message? {
    guard bucket != nil else {
      guard group["TXA"][2][3].text == HL7Codes.ownSystem else { return group }
      throw group["TXA"][2].fault(.application, "the gateway has no document store; start it with --documents")
    }
    if type == "MDM", try await fileAsForm(group, of: patient) { return nil }
    var taken: [HL7Segment] = []
    for part in group.orders + [group.removing(group.orders.flatMap(\.segments))] {
      let isConsent =
        try await isTitledConsent(OrderFields(group: part), of: patient) || Self.namesConsent(part["OBR"][4][1])
      let forms = part.segments.filter { $0.isEncapsulated && (isConsent || Self.isConsent($0, in: part)) }
      if forms.isEmpty { continue }
      let order = try await knownOrder(OrderFields(group: part), of: patient.patientID)
      for (_, segments) in Dictionary(grouping: forms, by: { $0[3][1].text ?? "" }).sorted(by: { $0.key < $1.key }) {
        try await FormChange(self, segments, kind: .consent, order: order).apply(to: patient)
      }
      let isWhole = type == "ORU" && part.has("OBR") && (isConsent || !part.removing(forms).has("OBX"))
      if isWhole { flagTexts(beside: part, of: patient) }
      taken += isWhole ? part.segments : forms
    }
    let rest = group.removing(taken)
    guard type == "ORU", !taken.isEmpty, rest.orders.isEmpty else { return rest }
    if rest.has("OBX") { throw rest["OBX"][3].fault(.segmentSequence, "this observation has no order") }
    flagTexts(beside: rest, of: patient)
    return nil
  }

  /// False if the MDM message is about a report.
  private func fileAsForm(_ group: HL7Message, of patient: Patient) async throws -> Bool {
    let fields = try orderFields(in: group)[0]
    let observations = group.segments.filter { $0.name == "OBX" }
    let hasOnlyFiles = !observations.isEmpty && observations.allSatisfy(\.isEncapsulated)
    let isConsent =
      try await isTitledConsent(fields, of: patient) || Self.namesConsent(group["TXA"][2])
      || (hasOnlyFiles && observations.allSatisfy { Self.isConsent($0, in: group) })
    var form = FormChange(
      self, observations.filter(\.isEncapsulated), kind: isConsent ? .consent : .attachment, header: group["TXA"])
    let earlier = try await documents(of: patient.patientID).first(where: form.concerns)
    guard isConsent || earlier != nil || (hasOnlyFiles && !fields.namesOrder(by: rules)) else { return false }
    form.order = try await knownOrder(fields, of: patient.patientID)
    if form.isScan, form.order == nil, group.has("OBR") {
      throw fields.request[18].fault(.unknownKey, "the patient has no order with this accession number; check it")
    }
    // Without the word, only a message that stays with a form's order or has none is about that form.
    guard isConsent || form.order == nil || form.order == earlier?.orderId else { return false }
    if !isConsent, observations.contains(where: { !$0.isEncapsulated }) { return false }
    if !form.isScan {
      form.kind = earlier?.text(\.documentKind) ?? form.kind
      form.order = form.order ?? earlier?.orderId
    }
    try await form.apply(to: patient)
    flagTexts(beside: group, of: patient)
    return true
  }

  /// Whether files alone come under a title of consent. The name of the ordered procedure may have that word too.
  private func isTitledConsent(_ fields: OrderFields, of patient: Patient) async throws -> Bool {
    let observations = fields.content.filter { $0.name == "OBX" }
    guard ["ORU", "MDM"].contains(type), Self.namesConsent(fields.request[4]), !observations.isEmpty,
      observations.allSatisfy(\.isEncapsulated)
    else { return false }
    guard let id = try await knownOrder(fields, of: patient.patientID) else { return true }
    let order = try await set.item(Order.self, id, of: patient.patientID)
    return order.procedureCode != fields.procedureCode.text
  }

  /// Reports often have the procedure in OBX-3, and its description may mention consent.
  private static func isConsent(_ observation: HL7Segment, in group: HL7Message) -> Bool {
    namesConsent(observation[3][1].text == group["OBR"][4][1].text ?? "" ? observation[3][1] : observation[3])
  }

  /// 59284-0 is LOINC's code for a consent document.
  private static func namesConsent(_ code: HL7Value) -> Bool {
    [code[1], code[2]].compactMap { $0.text?.uppercased() }.contains { $0 == "59284-0" || $0.contains("CONSENT") }
  }

  private func flagTexts(beside form: HL7Message, of patient: Patient) {
    guard let text = form.segments.first(where: { ["OBX", "NTE"].contains($0.name) && !$0.isEncapsulated }) else {
      return
    }
    warn("\(text.name): texts beside a form are not stored; the chart says so")
    UnstoredContent.add("texts beside forms", to: patient)
  }
}
