internal import HL7

extension ChartChange {
  private static let patientClasses: [String: String] = [
    "E": "EMERGENCY", "I": "INPATIENT", "O": "OUTPATIENT", "P": "PREADMISSION", "R": "RECURRING", "B": "OBSTETRICS",
    "C": "COMMERCIAL", "N": "UNKNOWN", "U": "UNKNOWN",
  ]
  private static let encounterStatuses: [String: String] = [
    "A01": "OPEN", "A04": "OPEN", "A03": "FINISHED", "A11": "CANCELLED", "A13": "OPEN",
  ]

  private var isAdmission: Bool { event == "A01" || event == "A04" }

  static func visitNumber(in group: HL7Message) -> HL7Value {
    group["PV1"][19][1].isEmpty ? group["PID"][18] : group["PV1"][19]
  }

  /// Returns the encounter's id; nil if the message concerns none.
  func updateEncounter(_ group: HL7Message, of patient: RecordItem) async throws -> String? {
    let visit: HL7Segment = group["PV1"]
    let number = Self.visitNumber(in: group)
    guard let id: String = try await encounterID(number, of: patient) else { return nil }
    let encounter: RecordItem = try await entity("ENCOUNTER", id, of: patient.patientID)
    let isNew: Bool = encounter["encounterId"] == nil
    guard isNew || type == "ADT" else { return id }
    let ms: Int = type == "ADT" ? time.ms : 0
    if (isNew && event != "A05") || isAdmission { patient.set("lastEncounterId", id, asOf: ms) }
    if isNew {
      (encounter["encounterId"], encounter["visitNumber"]) = (id, number[1].text)
      encounter["visitAuthority"] = try identifierText(number[4, 1])
      if event == "A05" { patient["plannedEncounterId"] = id } else { encounter["startedAt"] = time.iso }
    }
    // The admission may come after the message that implied the visit.
    if isAdmission, encounter.timeMs(of: "startedAt") == 0 {
      encounter["startedAt"] = min(encounter["startedAt"] ?? time.iso, time.iso)
    }
    let implied = ["A06": "INPATIENT", "A07": "OUTPATIENT"][event]
    encounter.set("department", visit[2].isEmpty ? implied : word(visit[2][1], Self.patientClasses) ?? "", asOf: ms)
    encounter.set("attendingPhysician", try physician(visit[7]), asOf: ms)
    if event != "A05" { encounter.set("startedAt", try timeChange(visit[44]), asOf: ms) }
    encounter.set("endedAt", try timeChange(visit[45]), asOf: ms)
    move(encounter, to: visit[3], asOf: ms)
    updateStatus(of: encounter)
    if encounter["encounterStatus"] != "PLANNED", patient["plannedEncounterId"] == id {
      patient["plannedEncounterId"] = nil
    }
    if implied != nil { try await finishVisit(group["MRG"][5].or(group["MRG"][3]), before: id, of: patient) }
    return id
  }

  /// A change between outpatient and inpatient may come with a new visit number.
  private func finishVisit(_ number: HL7Value, before next: String, of patient: RecordItem) async throws {
    guard number[1].text != nil, let id = try await encounterID(number, of: patient), id != next else { return }
    let visit = try await set.item(RecordKey(patient: patient.patientID, "ENCOUNTER#\(id)"))
    guard visit["encounterStatus"] == "OPEN" else { return }
    setStatus("encounterStatus", of: visit, to: "FINISHED", at: time)
    visit["endedAt"] = time.iso
  }

  /// Without a visit number a message means the patient's last encounter.
  private func encounterID(_ field: HL7Value, of patient: RecordItem) async throws -> String? {
    if let number = try identifierText(field[1]) {
      let id = "e-\(RecordKey.digest([number]))"
      let known = try await set.item(RecordKey(patient: patient.patientID, "ENCOUNTER#\(id)"))["visitAuthority"]
      guard let known, let authority = field[4, 1].text, authority != known else { return id }
      return "e-\(RecordKey.digest([number, authority]))"
    }
    if event == "A05" { return patient["plannedEncounterId"] ?? "e-\(envelope.id)" }
    if let last: String = patient["lastEncounterId"] {
      let encounter: RecordItem = try await set.item(RecordKey(patient: patient.patientID, "ENCOUNTER#\(last)"))
      let isOver: Bool = encounter["encounterStatus"] != "OPEN" && time.ms > encounter.timeMs(of: "encounterStatus")
      if !isOver || (type == "ADT" && !isAdmission) { return last }
    }
    if isAdmission, let planned = patient["plannedEncounterId"] { return planned }
    return type == "ADT" && event != "A08" ? "e-\(envelope.id)" : nil
  }

  private func move(_ encounter: RecordItem, to place: HL7Value, asOf ms: Int) {
    let parts: [String] = [place[1, 1], place[2, 1], place[3, 1]].compactMap(\.text)
    var location: String? = place.isEmpty ? nil : parts.joined(separator: " ")
    if event == "A02" { encounter.set("priorLocation", encounter["location"], asOf: ms) }
    if event == "A12" { location = location ?? encounter["priorLocation"] }
    encounter.set("location", location, asOf: ms)
  }

  private func updateStatus(of encounter: RecordItem) {
    let present: String? = encounter["encounterStatus"]
    guard let wanted: String = Self.encounterStatuses[event] else {
      // No message has said so: any admission, discharge or cancellation overrules it.
      let hasBegun = present == "PLANNED" && ["A02", "A06", "A07"].contains(event)
      encounter["encounterStatus"] = hasBegun ? "OPEN" : present ?? (event == "A05" ? "PLANNED" : "OPEN")
      return
    }
    let setMs: Int = encounter.timeMs(of: "encounterStatus")
    if event == "A13", time.ms < setMs, let ended: String = encounter["endedAt"], ended < time.iso {
      // This cancels the first of two discharges.
      encounter.set("endedAt", present == "FINISHED" ? HL7Time(ms: setMs).iso : "", asOf: time.ms)
    }
    let reopens: Bool = isAdmission && (present == "FINISHED" || (present == "CANCELLED" && time.ms == setMs))
    guard time.ms >= setMs, !reopens else { return warn("PV1: the message is late; the encounter keeps its status") }
    setStatus("encounterStatus", of: encounter, to: wanted, at: time)
    if wanted == "OPEN" { encounter.set("endedAt", "", asOf: time.ms) }
    if wanted == "FINISHED" { encounter["endedAt"] = encounter["endedAt"] ?? time.iso }
  }
}
