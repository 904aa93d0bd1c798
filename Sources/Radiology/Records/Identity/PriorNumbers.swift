internal import HL7

/// The numbers in MRG-1. An A40 merges their patients into that of PID-3, and an A47 gives their patient a new number.
struct PriorNumbers {
  /// A survivor that lacks a group takes it from the merged patient.
  private static var demographics: [[Patient.TextField]] {
    [
      [\.lastName, \.firstName, \.middleName, \.nameSuffix], [\.dateOfBirth], [\.gender],
      [\.insuranceProvider, \.insuranceId],
    ]
  }

  private let change: ChartChange
  private var lists: [IdentifierList] = []

  private var index: PatientIndex { change.patientIndex }

  init(_ group: HL7Message, beside valid: PatientIdentifier, of change: ChartChange) async throws {
    self.change = change
    for segment in group.has("MRG") ? group.segments.filter({ $0.name == "MRG" }) : [group["MRG"]] {
      var list = try IdentifierList(segment[1], of: change)
      list.record = try await completed(list.record, by: valid)
      for position in list.siblings.indices {
        list.siblings[position] = try await completed(list.siblings[position], by: valid)
      }
      lists.append(list)
    }
  }

  /// A merge usually stays within one authority, so senders may name it in full only in PID-3.
  private func completed(_ stated: PatientIdentifier, by valid: PatientIdentifier) async throws -> PatientIdentifier {
    var whole = stated
    (whole.authority, whole.universalID) = (valid.authority, valid.universalID)
    if stated.authority == valid.authority, stated.universalID == nil { return whole }
    if stated.namesAuthority { return stated }
    if try await !index.matches(of: whole).isEmpty { return whole }
    return try await index.matches(of: stated).isEmpty ? whole : stated
  }

  /// The patient of an A47: the one with the old number, or else the one with the new number.
  func renumbered(_ search: inout PatientSearch) async throws -> PatientIndex.Match? {
    var earlier = PatientSearch(change: change, person: search.person, list: lists[0])
    guard try await index.matches(of: search.list.record).isEmpty, let match = try await earlier.find() else {
      return try await search.find()
    }
    return match
  }

  /// The patient with the first number.
  func holder() async throws -> Patient {
    let matches = try await index.matches(of: lists[0].record)
    if matches.isEmpty { throw lists[0].field.fault(.unknownKey, "no patient has this number") }
    guard matches.count == 1 else {
      throw lists[0].field.fault(.duplicateKey, "several patients have this number; add the authority's universal id")
    }
    return matches[0].patient
  }

  func apply(to survivor: Patient, found search: PatientSearch) async throws {
    for list in lists {
      for old in [list.record] + list.siblings {
        let matches = try await index.matches(of: old)
        let rest = matches.filter { $0.patient != survivor }
        guard rest.count <= 1 else {
          throw list.field.fault(.duplicateKey, "several patients have this number; add the authority's universal id")
        }
        if let other = rest.first?.patient {
          try checkAuthority(of: old, other, search.person, list.field)
          try await merge(other, into: survivor, by: list.field)
        } else if matches.isEmpty {
          try await change.refuseUnadopted(old.number, at: list.field.place)
          change.warn("\(list.field.place): the number was unknown; it leads to the survivor now")
        } else {
          try await replace(old, by: search.list.record, of: survivor)
        }
        try await index.link(old, to: survivor)
      }
      for other in list.others where change.event == "A40" {
        for match in try await index.matches(of: other) where match.patient != survivor {
          if search.confirms(match.patient, by: other) {
            try await merge(match.patient, into: survivor, by: list.field)
          }
        }
      }
      try await change.link(list, to: survivor)
    }
  }

  /// A patient who is known only by the namespace may be of another authority with that namespace.
  private func checkAuthority(of old: PatientIdentifier, _ holder: Patient, _ person: Person, _ field: HL7Value)
    throws
  {
    guard let id = old.universalID, !holder.knownIdentifiers.contains(where: { $0.authorityNames.contains(id) }) else {
      return
    }
    if person.likeness(to: holder).isSame || change.rules.decision == .samePatient { return }
    throw field.fault(.duplicateKey, "this number's patient may be of another authority; review it")
  }

  private func replace(_ old: PatientIdentifier, by new: PatientIdentifier, of patient: Patient) async throws {
    let valid = patient.recordNumbers
    if change.event == "A40" {
      // A merge in the other direction makes the earlier number the valid one again.
      if valid.includes(old), valid.sharesAuthority(with: new) { patient.recordNumber = new.number }
      return change.warn("MRG-1: both numbers lead to one patient already")
    }
    guard valid.includes(old) || valid.sharesAuthority(with: new) else { return }
    guard !patient.isLate(change.stamp(.statement), for: \.recordNumber) else {
      return change.warn("MRG-1: the message is late; the patient keeps the later number")
    }
    try await change.assignRecordNumber(new, to: patient)
    patient.set(\.recordNumber, new.number, by: change.stamp(.statement))
  }

  /// Records a merge. ``PatientMerge`` moves the items afterwards.
  private func merge(_ old: Patient, into survivor: Patient, by field: HL7Value) async throws {
    guard change.event == "A40" || change.rules.decision == .samePatient else {
      throw field.fault(.duplicateKey, "the old and the new number belong to two patients; review it")
    }
    guard old.absorbing.isEmpty else {
      throw field.fault(.application, "the message also merges into this patient; send each merge separately")
    }
    try change.refuseSyntheticChange(of: old)
    for fields in Self.demographics {
      guard fields.allSatisfy({ (survivor[$0] ?? "").isEmpty && survivor.timeMs(of: $0) == 0 }) else { continue }
      for field in fields { survivor[field] = old[field] ?? survivor[field] }
    }
    if let subjects = old.notStored { UnstoredContent.add(subjects, to: survivor) }
    ClinicalChange(change: change, patient: survivor).absorb(old)
    BodyMeasure.absorb(old, into: survivor)
    Person(old).note(in: survivor)
    survivor.lastEncounterId = survivor.lastEncounterId ?? old.lastEncounterId
    survivor.identifiers += old.identifiers
    survivor.openDoubts += old.openDoubts
    old.openDoubts = []
    let link = PatientLink([\.patientId: old.patientID])
    survivor.absorbing.append(link)
    survivor.absorbed += old.absorbed + [link]
    old.mergedInto = survivor.patientID
    old.mergedAt = change.time.iso
    old.mergedBy = change.envelope.sender
    try await change.set.item(IdentityConflict.key(old, survivor)).delete()
    let job = MergeJob(try await change.set.item(PatientMerge.job(for: old.patientID)))
    job.entityType = "MERGE"
    job.survivor = survivor.patientID
    job.starter = PatientMerge.starter
    change.merges.append(PatientMerge(job: job))
  }
}
