internal import HL7

/// Where orders, appointments, reports and charges keep the facts of an order.
struct OrderFields {
  let group: HL7Message
  /// The TXA or FT1 that refers to the order, with the segments that follow it.
  var referrer: HL7Message?

  var control: HL7Segment { group["ORC"] }
  var request: HL7Segment { group["OBR"] }
  var appointment: HL7Segment { group["SCH"] }
  var document: HL7Segment { referrer?["TXA"] ?? absent }
  private var transaction: HL7Segment { referrer?["FT1"] ?? absent }
  private var absent: HL7Segment { group[""] }

  /// Without those that the message takes out of the appointment.
  private var services: [HL7Segment] { group.segments.filter { $0.name == "AIS" && $0[2].text != "D" } }
  var service: HL7Segment { services.first ?? group["AIS"] }

  var placer: HL7Value { control[2].or(request[2]).or(appointmentNumber(26, else: 1)).or(document[14]) }
  var filler: HL7Value {
    control[3].or(request[3]).or(appointmentNumber(27, else: 2)).or(document[15]).or(transaction[23])
  }
  var booking: HL7Value { appointment[2].or(appointment[1]) }
  var procedure: HL7Value { request[4].or(request[44]).or(service[3]) }
  var procedureCode: HL7Value { procedure[1].or(procedure[4]) }
  var procedureName: HL7Value { procedure[2].or(procedure[5]) }
  var physician: HL7Value { control[12].or(request[16]) }
  var modality: HL7Value { group["IPC"][5][1].or(request[24][1]) }
  var studyUID: HL7Value { group["IPC"][3][1].or(group["ZDS"][1][1]) }
  var reason: HL7Value { request[31][2].or(request[31][1]) }
  var alerts: HL7Value { request[13] }
  var danger: HL7Value { request[12] }
  var stations: [HL7Value] { group.segments.filter { $0.name == "IPC" }.flatMap { $0[9].repetitions } }
  var priority: HL7Value { group["TQ1"][9][1].or(control[7][6]).or(request[27][6]).or(request[5]) }
  var charge: HL7Value { request[23][1, 1] }
  var examined: HL7Value { request[7].or(document[4]) }
  var signed: HL7Value { document[22][15].or(request[22]) }
  var author: HL7Value {
    document[22][1].or(request[32][1, 1]).or(document[9][1]).or(document[5][1]).or(group["OBX"][16][1])
  }

  var start: HL7Value {
    service[4].or(request[36]).or(group["TQ1"][7]).or(appointment[11][4]).or(control[7][4]).or(request[27][4])
      .or(group["AIG"][8]).or(group["AIL"][6]).or(group["AIP"][6])
  }

  func accession(by rules: SenderRules) -> HL7Value {
    guard let own = rules.accessionFields else { return group["IPC"][1].or(request[18]) }
    return own.first?.value(in: group) ?? absent[1]
  }

  func namesOrder(by rules: SenderRules) -> Bool {
    [placer, filler, accession(by: rules)].contains { $0[1].text != nil }
  }

  /// The segments that may hold observations and comments.
  var content: [HL7Segment] {
    guard let referrer, referrer.has("TXA") else { return group.segments }
    return Array(group.segments.prefix { $0.name != "TXA" }) + referrer.segments
  }

  /// Its own numbers then stand in for the placer's and the filler's.
  var isBareAppointment: Bool { booking[1].text != nil && appointment[26].or(appointment[27])[1].text == nil }

  private func appointmentNumber(_ order: Int, else own: Int) -> HL7Value {
    appointment[isBareAppointment ? own : order]
  }

  var changesDetails: Bool { ["XO", "XX", "XR"].contains(control[1].text) }
  var cancelsOrder: Bool { ["CA", "OC", "CR", "DC", "OD", "DR", "RP", "RQ", "RU"].contains(control[1].text) }
  var isNew: Bool { ["NW", "SN", "RO"].contains(control[1].text) }

  /// OBR-25. Without it, a report is as far as its least finished observation.
  var result: (code: String?, field: HL7Value) {
    guard request[25].isEmpty else { return (request[25].text, request[25]) }
    let statuses = group.segments.filter { $0.name == "OBX" }.map { $0[11] }
    for (own, code) in [("R", "R"), ("P", "P"), ("C", "C"), ("D", "C"), ("W", "C"), ("F", "F"), ("U", "F")] {
      guard let field = statuses.first(where: { $0.text == own }) else { continue }
      return (code == "F" && statuses.contains { ["I", "S"].contains($0.text) } ? "P" : code, field)
    }
    return (statuses.first?.text, request[25].or(group["OBX"][11]))
  }

  var isSigned: Bool {
    (referrer == nil ? ReportStatus(result: result.code) : ReportStatus(completion: document[17].text))?.isSigned
      == true
  }

  func namesAnotherProcedure(than code: String?) -> Bool {
    Set([procedureCode.text ?? "", code ?? ""]).subtracting([""]).count > 1
  }

  /// An order is one examination. A second one under the same numbers would vanish.
  func refuseSecondExamination() throws {
    let steps = group.segments.filter { $0.name == "IPC" }
    let lists = [services.map { $0[3] }, document[14].repetitions] + [1, 3].map { field in steps.map { $0[field] } }
    for list in lists {
      let named = list.map { $0[1].or($0[2]) }.filter { !$0.isEmpty }
      guard let other = named.first(where: { $0.text != named[0].text }) else { continue }
      throw other.fault(.duplicateKey, "this is a second examination; send each with numbers of its own")
    }
  }
}
