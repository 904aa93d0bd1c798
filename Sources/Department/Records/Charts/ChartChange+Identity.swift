internal import HL7

/// A patient's number, and who assigned it.
struct PatientIdentifier {
  let number: String
  let authority: String
  var type: String?
  var namesAuthority: Bool = true

  var digest: String { RecordKey.digest([authority, number]) }
  /// Of the item that leads to the patient.
  var key: RecordKey { RecordKey("IDENTIFIER#\(digest)", "IDENTIFIER") }

  /// Families share insurance numbers, and clerks type placeholders for unknown ones. Such numbers identify nobody.
  var isPersonal: Bool { namesAuthority && ["MR", "MRN", "PI", "PT"].contains(type ?? "MR") }

  /// A social security, insurance, account or visit number.
  var isForOtherUse: Bool { ["SS", "SSN", "SN", "MB", "MA", "MC", "AN", "VN"].contains(type ?? "") }
}

/// Which patient a message means.
extension ChartChange {
  /// The record number, then the other identifiers that may lead to the patient.
  func identifiers(in field: HL7Value) throws -> [PatientIdentifier] {
    let implied: String = rules.authority ?? (envelope.facility.isEmpty ? envelope.application : envelope.facility)
    var all: [PatientIdentifier] = []
    for value: HL7Value in field.repetitions {
      guard let number: String = try identifierText(value[1]) else { continue }
      let named: String? = try identifierText(value[4, 1].or(value[4, 2]))
      all.append(
        PatientIdentifier(
          number: number, authority: named ?? implied, type: value[5].text, namesAuthority: named != nil))
    }
    guard all.count <= RecordLimits.identifiersMax else {
      throw field.fault(.dataType, "there are more than \(RecordLimits.identifiersMax) identifiers")
    }
    let fitting: [PatientIdentifier] = all.filter {
      $0.authority == rules.authority ?? $0.authority && $0.type == rules.identifierType ?? $0.type
    }
    let preferred: PatientIdentifier? = fitting.first { $0.type == "MR" } ?? fitting.first(where: \.isPersonal)
    let usable: PatientIdentifier? = fitting.first { rules.identifierType != nil || !$0.isForOtherUse }
    guard let record: PatientIdentifier = preferred ?? usable else {
      throw field.fault(.missingField, all.isEmpty ? "the identifier is missing" : "none is the sender's record number")
    }
    return [record] + all.filter { $0.isPersonal && $0.authority != record.authority }
  }

  /// The profile of the patient that the identifiers lead to.
  func findPatient(_ identifiers: [PatientIdentifier], born: String? = nil) async throws -> RecordItem? {
    for (index, identifier): (Int, PatientIdentifier) in identifiers.enumerated() {
      guard let id: String = try await set.item(identifier.key)["leadsTo"] else { continue }
      let patient: RecordItem = try await survivor(of: id)
      // Two record numbers of one authority are two patients until a merge says otherwise.
      let hasAnother: Bool = patient[list: "identifiers"].contains { $0["authority"] == identifiers[0].authority }
      let isOtherPerson: Bool = Set([born, patient["dateOfBirth"]].compactMap { $0 }).count > 1
      if index == 0 || !(hasAnother || isOtherPerson) { return patient }
    }
    return try await adoptSamplePatient(identifiers[0], born: born)
  }

  /// - Throws: a ``PatientMerge`` that must be finished first, since the patient's items are still on their way.
  private func survivor(of first: String) async throws -> RecordItem {
    var id: String = first
    for _ in 0...RecordLimits.mergesInARowMax {
      let patient: RecordItem = try await entity("PATIENT", "PROFILE", of: id)
      if patient.stored?["absorbing"] != nil, let old: String = patient[list: "absorbing"].first?["patientId"] {
        throw PatientMerge(old: old, survivor: id)
      }
      guard let next: String = patient["mergedInto"] else { return patient }
      id = next
    }
    throw message["PID"][3].fault(.application, "the number was merged too often; use the surviving number")
  }

  /// Makes unknown identifiers lead to the patient.
  func link(_ identifiers: [PatientIdentifier], to patient: RecordItem) async throws {
    for identifier: PatientIdentifier in identifiers {
      let pointer: RecordItem = try await set.item(identifier.key)
      let entry: [String: String] = ["number": identifier.number, "authority": identifier.authority]
      if patient[list: "identifiers"].contains(entry) { continue }
      if pointer.exists, pointer["leadsTo"] != patient.patientID {
        if event != "A40" { warn("PID-3: an identifier belongs to another patient; the record number was used") }
        continue
      }
      (pointer["entityType"], pointer["leadsTo"]) = ("IDENTIFIER", patient.patientID)
      patient[list: "identifiers"].append(entry)
    }
  }

  /// The mirror's `mrn` is unique and short. A number that is taken or too long gets a suffix.
  func assignRecordNumber(_ identifier: PatientIdentifier, to patient: RecordItem) async throws {
    (patient["recordNumber"], patient["assigningAuthority"]) = (identifier.number, identifier.authority)
    let forms: [String] = [identifier.number, "\(identifier.number)@\(identifier.authority)"]
    for form: String in forms where form.unicodeScalars.count <= RecordLimits.lengthMax(of: "mrn") {
      if let sample: RecordItem = try await samplePatient(mrn: form), sample !== patient { continue }
      let claim: RecordItem = try await set.item(RecordKey(mrn: form))
      if claim.exists, claim["leadsTo"] != patient.patientID {
        if !identifier.namesAuthority, rules.authority == nil {
          warn("PID-3: a second patient has this number now; set authority for this sender")
        }
        continue
      }
      (claim["entityType"], claim["leadsTo"], patient["mrn"]) = ("MRN", patient.patientID, form)
      return
    }
    patient["mrn"] = "\(String(identifier.number.unicodeScalars.prefix(7)))~\(identifier.digest.prefix(12))"
  }
}

extension RecordItem {
  /// Of an item in a patient's partition.
  var patientID: String { String(key.partition.dropFirst("PATIENT#".count)) }
}
