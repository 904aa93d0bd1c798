internal import HL7

extension ChartChange {
  private static let patientClasses: [String: String] = [
    "E": "EMERGENCY", "I": "INPATIENT", "O": "OUTPATIENT", "P": "PREADMISSION", "R": "RECURRING", "B": "OBSTETRICS",
    "C": "COMMERCIAL", "N": "UNKNOWN", "U": "UNKNOWN",
  ]
  private static let encounterStatuses: [String: EncounterStatus] = [
    "A01": .open, "A04": .open, "A03": .finished, "A11": .cancelled, "A13": .open,
  ]

  private var isAdmission: Bool { event == "A01" || event == "A04" }

  static func visitNumber(in group: HL7Message) -> HL7Value {
    group["PV1"][19][1].isEmpty ? group["PID"][18] : group["PV1"][19]
  }

  static func encounterID(_ parts: String...) -> String { "e-\(RecordKey.digest(parts))" }

  /// Returns the encounter's id; nil if the message concerns none.
  func updateEncounter(_ group: HL7Message, of patient: Patient) async throws -> String? {
    let visit = group["PV1"]
    let number = Self.visitNumber(in: group)
    guard let id = try await encounterID(number, of: patient) else { return nil }
    let encounter = try await entity(Encounter.self, id, of: patient.patientID)
    let isNew = encounter.encounterId == nil
    let stamp = stamp(type == "ADT" ? .statement : .copy)
    try VisitDetails(visit, in: self).write(to: encounter, by: stamp)
    if encounter.wasOverruledAgainstClocks(in: \.ambulatoryStatus, by: stamp), encounter.asRead?.namesPregnancy == true
    {
      let warning = "PV1-15: the pregnancy is taken back, although a message with a later time reported it"
      doubt(.disputedPregnancy, of: patient, warning, recurs: true)
    }
    guard isNew || type == "ADT" else { return id }
    if (isNew && event != "A05") || isAdmission { patient.set(\.lastEncounterId, id, by: stamp) }
    if isNew {
      encounter.encounterId = id
      encounter.visitNumber = number[1].text
      encounter.visitAuthority = try identifierText(number[4, 1])
      if event == "A05" { patient.plannedEncounterId = id } else { encounter.startedAt = time.iso }
    }
    // The admission may come after the message that implied the visit.
    if isAdmission, encounter.timeMs(of: \.startedAt) == 0 {
      encounter.startedAt = min(encounter.startedAt ?? time.iso, time.iso)
    }
    let implied = ["A06": "INPATIENT", "A07": "OUTPATIENT"][event]
    encounter.set(\.department, visit[2].isEmpty ? implied : word(visit[2][1], Self.patientClasses) ?? "", by: stamp)
    encounter.set(\.attendingPhysician, try physician(visit[7]), by: stamp)
    if event != "A05" { encounter.set(\.startedAt, try timeChange(visit[44]), by: stamp) }
    encounter.set(\.endedAt, try timeChange(visit[45]), by: stamp)
    move(encounter, to: visit[3], by: stamp)
    updateStatus(of: encounter)
    if encounter.encounterStatus != .planned, patient.plannedEncounterId == id { patient.plannedEncounterId = nil }
    if implied != nil { try await finishVisit(group["MRG"][5].or(group["MRG"][3]), before: id, of: patient) }
    return id
  }

  /// A change between outpatient and inpatient may come with a new visit number.
  private func finishVisit(_ number: HL7Value, before next: String, of patient: Patient) async throws {
    guard number[1].text != nil, let id = try await encounterID(number, of: patient), id != next else { return }
    let visit = try await set.item(Encounter.self, id, of: patient.patientID)
    guard visit.encounterStatus == .open else { return }
    setStatus(\.encounterStatus, of: visit, to: .finished, at: time)
    visit.endedAt = time.iso
  }

  /// Without a visit number a message means the patient's last encounter.
  func encounterID(_ field: HL7Value, of patient: Patient) async throws -> String? {
    if let number = try identifierText(field[1]) {
      let id = Self.encounterID(number)
      let known = try await set.item(Encounter.self, id, of: patient.patientID).visitAuthority
      guard let known, let authority = field[4, 1].text, authority != known else { return id }
      return Self.encounterID(number, authority)
    }
    if event == "A05" { return patient.plannedEncounterId ?? "e-\(envelope.id)" }
    if let last = patient.lastEncounterId {
      let encounter = try await set.item(Encounter.self, last, of: patient.patientID)
      let isOver =
        encounter.encounterStatus != .open && time.ms > encounter.timeMs(of: \.encounterStatus, by: envelope.sender)
      if !isOver || (type == "ADT" && !isAdmission) { return last }
    }
    if isAdmission, let planned = patient.plannedEncounterId { return planned }
    return type == "ADT" && event != "A08" ? "e-\(envelope.id)" : nil
  }

  private func move(_ encounter: Encounter, to place: HL7Value, by stamp: Stamp) {
    let parts = [place[1, 1], place[2, 1], place[3, 1]].compactMap(\.text)
    var location = place.isEmpty ? nil : parts.joined(separator: " ")
    if event == "A02" { encounter.set(\.priorLocation, encounter.location, by: stamp) }
    if event == "A12" { location = location ?? encounter.priorLocation }
    encounter.set(\.location, location, by: stamp)
  }

  private func updateStatus(of encounter: Encounter) {
    let present = encounter.encounterStatus
    guard let wanted = Self.encounterStatuses[event] else {
      // No message has said so: any admission, discharge or cancellation overrules it.
      if present == .planned, ["A02", "A06", "A07"].contains(event) { encounter.encounterStatus = .open }
      if encounter.text(\.encounterStatus) == nil { encounter.encounterStatus = event == "A05" ? .planned : .open }
      return
    }
    let setMs = encounter.timeMs(of: \.encounterStatus, by: envelope.sender)
    if event == "A13", time.ms < setMs, let ended = encounter.endedAt, ended < time.iso {
      // This cancels the first of two discharges.
      encounter.set(\.endedAt, present == .finished ? HL7Time(ms: setMs).iso : "", by: stamp(.statement))
    }
    let reopens = isAdmission && (present == .finished || (present == .cancelled && time.ms == setMs))
    guard time.ms >= setMs, !reopens else { return warn("PV1: the message is late; the encounter keeps its status") }
    setStatus(\.encounterStatus, of: encounter, to: wanted, at: time)
    if wanted == .open { encounter.set(\.endedAt, "", by: stamp(.statement)) }
    if wanted == .finished { encounter.endedAt = encounter.endedAt ?? time.iso }
  }
}
