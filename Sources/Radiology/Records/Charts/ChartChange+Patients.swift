internal import HL7

extension ChartChange {
  private static let genders: [String: String] = [
    "F": "FEMALE", "M": "MALE", "O": "OTHER", "A": "OTHER", "X": "OTHER", "N": "UNKNOWN", "U": "UNKNOWN",
  ]

  /// Every message writes its patient's profile. So the messages and merges of one patient exclude each other.
  func updatePatient(_ group: HL7Message) async throws -> Patient {
    let name = try legalName(group["PID"][5])
    let person = Person(family: name[1, 1].text, given: name[2].text, born: try birthDate(group["PID"][7][1]))
    var search = PatientSearch(change: self, person: person, list: try IdentifierList(group["PID"][3], of: self))
    var prior: PriorNumbers?
    if ["A40", "A47"].contains(event) {
      prior = try await PriorNumbers(group, beside: search.list.record, of: self)
      search.list.siblings = []
    }
    let match = if event == "A47" { try await prior?.renumbered(&search) } else { try await search.find() }
    let id = if let match { match.patient.patientID } else { try await newPatientID(for: search.list.record) }
    let patient = try await entity(Patient.self, Patient.profileID, of: id)
    try refuseSyntheticChange(of: patient)
    patient.messageCount &+= 1
    let before = Person(patient)
    otherPerson = nil
    if prior == nil, let match, search.isOutdated(for: match) {
      warn("PID-3: the number was merged or changed; the patient's details are unchanged")
    } else {
      try await updateDemographics(group, name, of: person, in: patient)
    }
    for known in [before, person] { known.note(in: patient) }
    if type == "ADT", patient.registeredBy == nil { patient.registeredBy = envelope.facility }
    if patient.mrn == nil { try await assignRecordNumber(search.list.record, to: patient) }
    try await prior?.apply(to: patient, found: search)
    try await link(search.list, to: patient)
    return patient
  }

  /// A merge or an adoption may have made a number of the synthetic day lead to a real patient.
  func refuseSyntheticChange(of patient: Patient) throws {
    guard envelope.sender == "DAY@SYNTHETIC", !patient.isNew else { return }
    guard patient.knownIdentifiers.allSatisfy({ $0.authority == "SYNTHETIC" }), patient.messageCount > 0 else {
      throw message["PID"][3].fault(.application, "the synthetic day may change only its own patients")
    }
  }

  private func updateDemographics(_ group: HL7Message, _ name: HL7Value, of person: Person, in patient: Patient)
    async throws
  {
    let isCorrection = event == "A08" || event == "A31"
    let sex = Self.genders[group["PID"][8][1].text?.uppercased() ?? ""]
    let before = Self.describe(patient)
    if !isCorrection, event != "A40", event != "A47", isAnother(person, named: name, sex: sex, than: patient),
      rules.decision == nil
    {
      let sent = [name[1, 1].text, name[2].text, name[3].text, person.born, sex]
      otherPerson = Self.otherPerson(sent.compactMap(\.self).joined(separator: ", "))
    }
    guard type == "ADT" else {
      // Orders and reports carry copies that may be stale. They never overrule the registration, and a twin's fill in nothing.
      if otherPerson == nil { try copyDemographics(group, name, to: patient, by: stamp(.copy)) }
      return
    }
    let stamp = stamp(isCorrection ? .correction : patient.isNew ? .opening : .statement)
    try copyDemographics(group, name, to: patient, by: stamp)
    if isCorrection, !patient.isNew, Self.describe(patient) != before { try await clearOrders(of: patient) }
    let personal: [Patient.TextField] = [\.lastName, \.firstName, \.dateOfBirth, \.gender]
    if let otherPerson {
      doubt(.otherPerson, of: patient, nil, detail: "\(otherPerson); the chart had \(before)")
    } else if personal.contains(where: { patient.wasOverruledAgainstClocks(in: $0, by: stamp) }) {
      let warning = "PID: the details are applied, although a message with a later time had others"
      doubt(.disputedIdentity, of: patient, warning, detail: "the chart had \(before)", recurs: true)
    } else if person.likeness(to: patient).differences > 0 || sex ?? patient.gender != patient.gender {
      warn("PID: the message is late; what a later one said stays")
    }
  }

  /// Closes the doubts of the orders that came with the details that the patient has now.
  private func clearOrders(of patient: Patient) async throws {
    let chart = try await set.look(atChartOf: patient.patientID, filter: Order.with(\.openDoubts))
    for seen in chart.all(Order.self) where seen.doubtKinds.contains(.otherPerson) {
      let order = Order(try await set.item(seen.key))
      try await set.doubts(of: order).close(.otherPerson, cause: Self.otherPerson(Self.describe(patient)))
      try await set.updateNotices(of: order)
    }
  }

  private static func otherPerson(_ details: String) -> String { "the message has \(details)" }

  private static func describe(_ patient: Patient) -> String {
    [patient.lastName, patient.firstName, patient.middleName, patient.dateOfBirth, patient.gender].compactMap(\.self)
      .joined(
        separator: ", ")
  }

  /// Warns of each difference. A system that knows only ASCII may spell a name otherwise.
  private func isAnother(_ person: Person, named name: HL7Value, sex: String?, than patient: Patient) -> Bool {
    let likeness = person.likeness(to: patient)
    let hasOtherSex = Set([sex, patient.gender]) == ["FEMALE", "MALE"]
    if likeness.born == false { warn("PID-7: the patient had another date of birth; check the record number") }
    if likeness.given == false { warn("PID-5: the patient had another given name; check the record number") }
    if hasOtherSex { warn("PID-8: the patient had another sex; check the record number") }
    let names = GivenNames(name[2].text, name[3].text)
    let known = GivenNames(patient.firstName, patient.middleName)
    let hasOtherName =
      likeness.given == false
      ? !person.spellsName(of: patient) && !names.agree(with: known) : names.haveOtherInitial(than: known)
    return likeness.born == false || hasOtherSex || hasOtherName
  }

  private func legalName(_ field: HL7Value) throws -> HL7Value {
    let names = field.repetitions.filter { !$0[1].isEmpty || !$0[2].isEmpty }
    let name = names.first { $0[7].text == "L" } ?? names.first ?? field
    // Letters of other sets become signs in Latin-1: Ł reads as £.
    if message.isCharacterSetGuessed,
      name.text?.contains(where: { !$0.isASCII && !$0.isCased && !"’´–".contains($0) }) == true
    {
      throw field.fault(.dataType, "the name is not Latin-1 or UTF-8; set characterSet for this sender")
    }
    return name
  }

  private func copyDemographics(_ group: HL7Message, _ name: HL7Value, to patient: Patient, by stamp: Stamp) throws {
    let (person, insurance) = (group["PID"], group["IN1"])
    if !name.isEmpty {
      try replaceTogether(
        [\.lastName: name[1, 1], \.firstName: name[2], \.middleName: name[3], \.nameSuffix: name[4]], in: patient,
        by: stamp)
    }
    let (insurer, policy) = (insurance[4][1], insurance[36].or(insurance[49][1]))
    // A policy's number does not hold for another insurer.
    if !insurance[4].isEmpty, insurer.text != patient.insuranceProvider ?? insurer.text {
      try replaceTogether([\.insuranceProvider: insurer, \.insuranceId: policy], in: patient, by: stamp)
    } else {
      try copy([\.insuranceProvider: insurer, \.insuranceId: policy], to: patient, by: stamp)
    }
    let born = try birthDate(person[7][1]) ?? (rulesOut(patient.dateOfBirth, person[7][1]) ? "" : nil)
    patient.set(\.dateOfBirth, born, by: stamp)
    if !person[8].isEmpty { patient.set(\.gender, word(person[8][1], Self.genders) ?? "", by: stamp) }
    patient.require(\.firstName, \.lastName)
  }

  /// Sets all of these attributes or none. An empty part deletes its attribute.
  private func replaceTogether(
    _ parts: KeyValuePairs<Patient.TextField, HL7Value>, in patient: Patient, by stamp: Stamp
  )
    throws
  {
    guard !parts.contains(where: { patient.isLate(stamp, for: $0.key) }) else { return }
    for (field, _) in parts { patient.set(field, "", by: stamp) }
    try copy(parts, to: patient, by: stamp)
  }

  /// The day as it is written, in no time zone. A year or a month alone is not made into a day.
  private func birthDate(_ value: HL7Value) throws -> String? {
    // Senders write zeros for the parts that they do not know.
    if let text: String = value.text, text.count == 8, text.hasSuffix("00"), UInt(text) != nil { return nil }
    guard try moment(value) != nil, let digits: Substring = value.text?.prefix(while: \.isNumber), digits.count >= 8
    else { return value.isNull ? "" : nil }
    return HL7Time(String(digits.prefix(8)), in: .utc)?.day(in: .utc)
  }

  /// Whether a year or a month alone contradicts a day.
  private func rulesOut(_ day: String?, _ partial: HL7Value) -> Bool {
    guard let day, let text = partial.text, !text.hasPrefix("0000") else { return false }
    let digits = text.prefix(while: \.isNumber).prefix(6)
    return !day.filter(\.isNumber).hasPrefix(digits.dropFirst(4) == "00" ? digits.prefix(4) : digits)
  }
}
