internal import HL7

/// Stores what PID-29 and PID-30 say about a patient's death.
struct DeathChange {
  private static let answers = ["Y": "YES", "N": "NO"]

  let change: ChartChange
  let patient: Patient

  func record(_ person: HL7Segment) throws {
    guard let stated = statement(person) else { return }
    let known = patient.deathEntry
    let wasDeceased = known?.state == .deceased
    if try stated.state == .deceased || !wasDeceased || !isFromBeforeMerge(person) {
      patient.deathEntry = DeathRules(registrar: patient.registeredBy).entry(patient.deathEntry, after: stated)
    }
    let isDeceased = patient.deathEntry?.state == .deceased
    if stated.state == .deceased, isDeceased {
      UnstoredContent.remove("death", from: patient)
    } else if stated.state == .deceased {
      doubt("PID-30: the death is not stored; an ADT message says that the patient is alive")
    } else if isDeceased {
      doubt("PID-30: the patient stays deceased; the death's sender can take it back with an A08")
    } else if wasDeceased, known?.source != stated.source, known?.at ?? "" > stated.at ?? "" {
      doubt("PID-30: the patient's death is taken back, although it was reported with a later time")
    } else if wasDeceased {
      change.warn("PID-30: the patient's death is taken back")
    }
  }

  private func doubt(_ warning: String) { change.doubt(.disputedDeath, of: patient, warning) }

  /// The PID of a merge describes the survivor as it was before, and one with a retired number describes the duplicate.
  private func isFromBeforeMerge(_ person: HL7Segment) throws -> Bool {
    let list = try IdentifierList(person[3], of: change)
    let valid = patient.recordNumbers
    return change.event == "A40"
      || (!list.all.contains(where: valid.includes) && valid.sharesAuthority(with: list.record))
  }

  private func statement(_ person: HL7Segment) -> DeathEntry? {
    let field = person[29]
    let answer = change.word(person[30][1], Self.answers)
    let time = plausibleTime(field)
    // Senders write zeros for a date that they do not know.
    let isOdd = time == nil && field[1, 1].text?.contains { $0 != "0" } == true
    let isDeceased = answer == "YES" || (time != nil && answer != "NO")
    if !isDeceased, isOdd || time != nil {
      doubt("PID-29: the time is invalid or contradicts PID-30; the death is not stored, and the chart says so")
      UnstoredContent.add("death", to: patient)
      return nil
    }
    if isOdd { change.warn("PID-29: the time of death is invalid and was left out") }
    guard isDeceased || answer != nil || field.isNull else { return nil }
    return DeathEntry([
      \.status: (isDeceased ? DeathStatus.deceased : .alive).rawValue, \.diedAt: isDeceased && field.isNull ? "" : time,
      \.source: change.type == "ADT" ? change.envelope.sender : nil, \.at: change.time.preciseISO,
    ])
  }

  /// Systems fill an empty date with one such as 1900-01-01 or 2999-12-31.
  private func plausibleTime(_ field: HL7Value) -> String? {
    guard let time = ClinicalReader.date(field, in: change.zone),
      time <= HL7Time(ms: HL7Time.now.ms + RecordLimits.futureMsMax).iso
    else { return nil }
    let written = (field[1, 1].text ?? "").prefix(while: \.isNumber).prefix(8)
    let born = (patient.dateOfBirth ?? "1901-01-01").filter(\.isNumber)
    return written < born.prefix(written.count) ? nil : time
  }
}
