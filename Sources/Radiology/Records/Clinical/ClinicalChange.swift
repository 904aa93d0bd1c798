internal import HL7

/// Stores the allergies, diagnoses and death of a message.
///
/// They are attributes of the profile, the visit and the order. So they need no further items in the transaction, and go
/// wherever a merge or a move takes these.
struct ClinicalChange {
  let change: ChartChange
  let patient: Patient

  /// - Parameters:
  ///   - group: all segments about the patient.
  ///   - rest: those that no form has taken.
  func record(_ group: HL7Message, besideForms rest: HL7Message?, in encounter: String?) async throws {
    try DeathChange(change: change, patient: patient).record(group["PID"])
    update(\.allergyEntries, of: patient, .allergies, by: group.segments, isWholeList: false)
    if change.mayBeOfTwin, group.has("AL1") || group.has("IAM") {
      change.doubt(.allergiesAfterMove, of: patient, nil, detail: change.otherPerson)
    }
    guard group.has("DG1") else { return }
    if change.type != "ADT" {
      // Orders have taken the others as their reasons.
      let left = group.removing(rest?.segments ?? []).segments
      if left.contains(where: { $0.name == "DG1" && UnstoredContent.hasContent($0) }) { flag(.diagnoses, in: "DG1") }
    } else if let encounter {
      let visit = try await change.set.item(Encounter.self, encounter, of: patient.patientID)
      update(\.diagnosisEntries, of: visit, .diagnoses, by: group.segments, isWholeList: true)
    } else {
      update(\.diagnosisEntries, of: patient, .diagnoses, by: group.segments, isWholeList: false)
    }
  }

  /// A diagnosis that comes with an order, its report or its charge is a reason for the examination. It may be a mere suspicion.
  static func addReasons(_ segments: [HL7Segment], to order: Order, by change: ChartChange) async throws {
    guard segments.contains(where: { $0.name == "DG1" }) else { return }
    let clinical = ClinicalChange(change: change, patient: try await change.set.patient(order.patientID))
    let isRequest = !["ORU", "MDM", "DFT"].contains(change.type)
    clinical.update(\.diagnosisEntries, of: order, .diagnoses, by: segments, isWholeList: isRequest)
  }

  /// Gives the patient what the profile of a merged one has.
  func absorb(_ old: Patient) {
    if !patient.join(\.allergyEntries, .allergies, of: old) { flag(.allergies, in: "MRG-1") }
    if !patient.join(\.diagnosisEntries, .diagnoses, of: old) { flag(.diagnoses, in: "MRG-1") }
    let before = patient.deathEntry
    patient.deathEntry = DeathRules.entry(of: before, mergedWith: old.deathEntry)
    if before?.state != .deceased, patient.deathEntry?.state == .deceased {
      change.doubt(.disputedDeath, of: patient, "MRG-1: the merged patient is deceased, and so the survivor is")
    }
  }

  /// For a patient who loses a visit or an order. Only a person can tell whose allergies came with it.
  func doubtMove(to target: Patient) {
    guard patient.allergies.contains(where: { $0.status == .active }) || patient.deathEntry?.state == .deceased else {
      return
    }
    let warning = "PID-3: allergies and a death do not move; check those of the other patient"
    for each in [patient, target] { change.doubt(.allergiesAfterMove, of: each, warning, recurs: true) }
  }

  /// - Parameter isWholeList: the segments replace what their sender listed before.
  private func update<Schema>(
    _ field: Entity<Schema>.Field<[ClinicalEntry]>, of holder: Entity<Schema>, _ subject: ClinicalSubject,
    by segments: [HL7Segment], isWholeList: Bool
  ) {
    let reader = ClinicalReader(subject, in: segments, for: holder.key, of: change)
    if let segment = reader.incomplete { flag(subject, in: segment) }
    warnOfDenial(in: segments, reader, beside: holder[field])
    guard !reader.statements.isEmpty else { return }
    var list = ClinicalList(subject, holder[field])
    list.apply(reader.statements)
    if isWholeList, reader.incomplete == nil { list.removeUnlisted(by: reader.statements) }
    holder[field] = list.entries
    let segment = segments.map(\.name).last(where: subject.segmentNames.contains) ?? ""
    for trouble in ClinicalList.Trouble.allCases where list.troubles.contains(trouble) {
      switch trouble {
      case .late: change.warn("\(segment): the message is late; what a later one said stays")
      case .unknown where list.troubles.contains(.stays): break
      case .unknown: change.warn("\(segment): the entry to delete is unknown")
      case .stays where list.troubles.contains(.late): break
      case .stays: change.warn("\(segment): the entry stays, because another sender or entry reports it")
      case .incomplete: flag(subject, in: segment)
      }
    }
  }

  /// A sender may expect "none known" or `""` to empty its list.
  private func warnOfDenial(in segments: [HL7Segment], _ reader: ClinicalReader, beside entries: [ClinicalEntry]) {
    guard let segment = segments.first(where: { reader.subject.segmentNames.contains($0.name) }),
      segment[3].isNull || !reader.statements.isEmpty, reader.statements.allSatisfy({ $0.entry.state == .noneKnown }),
      entries.contains(where: { $0.state == .active && $0.source == change.envelope.sender })
    else { return }
    change.warn("\(segment.name): the known \(reader.subject.rawValue) stay; delete one with an action code")
  }

  private func flag(_ subject: ClinicalSubject, in place: String) {
    let warning = "\(place): some \(subject.rawValue) are not stored in full; the chart says so"
    change.doubt(.incompleteList, of: patient, warning, recurs: true)
    UnstoredContent.add(subject.rawValue, to: patient)
  }
}

extension Entity {
  /// Adds the other item's entries. False if some did not fit.
  func join(_ field: Field<[ClinicalEntry]>, _ subject: ClinicalSubject, of other: Entity) -> Bool {
    guard !other[field].isEmpty else { return true }
    var list = ClinicalList(subject, self[field])
    list.join(other[field])
    self[field] = list.entries
    return list.troubles.isEmpty
  }
}
