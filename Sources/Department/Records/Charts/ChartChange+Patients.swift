internal import HL7

extension ChartChange {
  private static let genders: [String: String] = [
    "F": "FEMALE", "M": "MALE", "O": "OTHER", "A": "OTHER", "X": "OTHER", "N": "UNKNOWN", "U": "UNKNOWN",
  ]
  private static let demographics: [String] = [
    "firstName", "lastName", "dateOfBirth", "gender", "insuranceProvider", "insuranceId",
  ]

  /// Every message writes its patient's profile. So the messages and merges of one patient exclude each other.
  func updatePatient(_ group: HL7Message) async throws -> RecordItem {
    let identifiers: [PatientIdentifier] = try identifiers(in: group["PID"][3])
    let born: String? = try birthDate(group["PID"][7][1]).flatMap { $0.isEmpty ? nil : $0 }
    let id: String = try await findPatient(identifiers, born: born)?.patientID ?? "p-\(identifiers[0].digest)"
    let patient: RecordItem = try await entity("PATIENT", "PROFILE", of: id)
    if patient["mrn"] == nil { try await assignRecordNumber(identifiers[0], to: patient) }
    try await link(identifiers, to: patient)
    patient[number: "messageCount"] &+= 1
    if event != "A40", isMergedAway(identifiers[0], of: patient) {
      warn("PID-3: the number was merged into another patient, whose details are unchanged")
      return patient
    }
    if type != "ADT", let born, born != patient["dateOfBirth"] ?? born {
      warn("PID-7: the patient had another date of birth; check the record number")
    }
    // Orders and reports carry copies that may be stale. They never overrule the registration.
    try copyDemographics(group, to: patient, asOf: type == "ADT" ? time.ms : 0)
    return patient
  }

  /// A sender that has missed the merge still has the old details too, such as an unidentified patient's.
  private func isMergedAway(_ identifier: PatientIdentifier, of patient: RecordItem) -> Bool {
    identifier.authority == patient["assigningAuthority"] && identifier.number != patient["recordNumber"]
  }

  private func copyDemographics(_ group: HL7Message, to patient: RecordItem, asOf ms: Int) throws {
    let (person, insurance): (HL7Segment, HL7Segment) = (group["PID"], group["IN1"])
    let name: HL7Value = person[5].repetitions.first { $0[7].text == "L" } ?? person[5]
    try copy(
      [
        "lastName": name[1, 1], "firstName": name[2], "insuranceProvider": insurance[4][1],
        "insuranceId": insurance[36].or(insurance[49][1]),
      ], to: patient, asOf: ms)
    patient.set("dateOfBirth", try birthDate(person[7][1]), asOf: ms)
    patient.set("gender", word(person[8][1], Self.genders), asOf: ms)
    patient.require("firstName", "lastName")
  }

  /// The day as it is written, in no time zone. A year or a month alone is not made into a day.
  private func birthDate(_ value: HL7Value) throws -> String? {
    // Senders write zeros for the parts that they do not know.
    if let text: String = value.text, text.count == 8, text.hasSuffix("00"), UInt(text) != nil { return nil }
    guard try moment(value) != nil, let digits: Substring = value.text?.prefix(while: \.isNumber), digits.count >= 8
    else { return value.isNull ? "" : nil }
    return HL7Time(String(digits.prefix(8)), in: .utc)?.day(in: .utc)
  }

  /// A merge stays within one authority, so senders may name it only in PID-3.
  private func findMerged(
    _ field: HL7Value, into valid: PatientIdentifier
  ) async throws -> ([PatientIdentifier], RecordItem?) {
    let stated: [PatientIdentifier] = try identifiers(in: field)
    let found: RecordItem? = try await findPatient(stated)
    guard found == nil, !stated[0].namesAuthority else { return (stated, found) }
    let implied: PatientIdentifier = PatientIdentifier(number: stated[0].number, authority: valid.authority)
    return (stated + [implied], try await findPatient([implied]))
  }

  /// Records a merge. ``PatientMerge`` moves the items afterwards.
  func merge(_ group: HL7Message, into survivor: RecordItem) async throws {
    let segment: HL7Segment = group["MRG"]
    let valid: PatientIdentifier = try self.identifiers(in: group["PID"][3])[0]
    let (identifiers, found): ([PatientIdentifier], RecordItem?) = try await findMerged(segment[1], into: valid)
    try await link(identifiers, to: survivor)
    guard let old: RecordItem = found else {
      return warn("MRG-1: the number was unknown; it leads to the survivor now")
    }
    guard old !== survivor else {
      // A merge in the other direction makes the earlier number the valid one again.
      if isMergedAway(valid, of: old), identifiers[0].number == old["recordNumber"] {
        old["recordNumber"] = valid.number
      }
      return warn("MRG-1: both numbers lead to one patient already")
    }
    guard old[list: "absorbing"].isEmpty else {
      throw segment[1].fault(.application, "the message also merges into this patient; send each merge separately")
    }
    for name: String in Self.demographics where (survivor[name] ?? "").isEmpty && survivor.timeMs(of: name) == 0 {
      survivor[name] = old[name] ?? survivor[name]
    }
    survivor["lastEncounterId"] = survivor["lastEncounterId"] ?? old["lastEncounterId"]
    survivor[list: "identifiers"] += old[list: "identifiers"]
    survivor[list: "absorbing"].append(["patientId": old.patientID])
    (old["mergedInto"], old["mergedAt"], old["mergedBy"]) = (survivor.patientID, time.iso, envelope.sender)
    let job: RecordItem = try await set.item(PatientMerge.job(for: old.patientID))
    (job["entityType"], job["survivor"]) = ("MERGE", survivor.patientID)
    merges.append(PatientMerge(job: job))
  }
}
