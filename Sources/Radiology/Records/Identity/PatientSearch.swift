internal import HL7

/// What a person has decided about a message that was kept because it may name the wrong patient.
package enum IdentityDecision: Sendable {
  case samePatient, newPatient
}

/// Finds the patient that a message means. Numbers lead to a patient, and name and date of birth must not contradict.
struct PatientSearch {
  let change: ChartChange
  let person: Person
  /// A sibling takes the record number's place if only the sibling is known.
  var list: IdentifierList

  private var index: PatientIndex { PatientIndex(set: change.set) }
  private var decision: IdentityDecision? { change.rules.decision }

  /// Nil for a new patient. Throws a fault if a person must decide.
  mutating func find() async throws -> PatientIndex.Match? {
    let matches = try await index.matches(of: list.record)
    if matches.isEmpty { return try await findByOtherNumbers() }
    let chosen = choose(among: matches)
    if let chosen, fits(chosen) || decision == .samePatient { return chosen }
    if decision == .newPatient { return nil }
    throw list.field.fault(
      .duplicateKey,
      chosen == nil
        ? "several patients have this number; add the authority's universal id"
        : "this number's patient has another name or date of birth; review it")
  }

  /// Whether a merge or an A47 has replaced the number. Its sender may still have the old details too.
  func isOutdated(for match: PatientIndex.Match) -> Bool {
    let valid = match.patient.recordNumbers
    if list.all.contains(where: valid.includes) { return false }
    if valid.sharesAuthority(with: list.record) { return true }
    return person.likeness(to: match.patient).differences > 0
      && match.profiles.dropLast().contains { person.likeness(to: $0).differences == 0 }
  }

  /// Whether an identifier beside the record number shows that this is the patient.
  func confirms(_ patient: Patient, by identifier: PatientIdentifier) -> Bool {
    let likeness = person.likeness(to: patient)
    return likeness.isSame && (identifier.isPersonal || likeness.born == true)
  }

  private func hasCome(for match: PatientIndex.Match) -> Bool {
    match.patient.identifiers.contains(list.record.entry)
  }

  private func choose(among matches: [PatientIndex.Match]) -> PatientIndex.Match? {
    let exact = list.record.universalID == nil ? [] : matches.filter(hasCome)
    let pool = exact.isEmpty ? matches : exact
    if pool.count == 1 { return pool[0] }
    let scores = pool.map { match in
      let likeness = person.likeness(to: match.patient)
      return (likeness.isSame && likeness.born == true) || decision == .samePatient ? likeness.agreements : 0
    }
    let best = zip(pool, scores).filter { $1 >= 2 && $1 == scores.max() }.map(\.0)
    // With a universal id, a tie is one person who got a chart under each name of the authority.
    return best.count == 1 || list.record.universalID != nil ? best.first : nil
  }

  private func fits(_ match: PatientIndex.Match) -> Bool {
    if match.profiles.contains(where: { person.likeness(to: $0).isSame || person.isKnown(to: $0) }) { return true }
    // An authority that is written in a new way may be another authority.
    guard hasCome(for: match) else { return false }
    let likeness = person.likeness(to: match.patient)
    // Systems that know only ASCII may spell both names differently.
    if likeness.differences == 1 || (likeness.born == true && change.type != "ADT") { return true }
    // Only the facility that registered a patient may say that it is somebody else, as for an unidentified one.
    let isRegistrar = change.type == "ADT" && [nil, change.envelope.facility].contains(match.patient.registeredBy)
    return isRegistrar && !isOutdated(for: match) && (likeness.born != false || ["A08", "A31"].contains(change.event))
  }

  private mutating func findByOtherNumbers() async throws -> PatientIndex.Match? {
    for sibling in list.siblings {
      for match in try await index.matches(of: sibling) where confirms(match.patient, by: sibling) {
        list.record = sibling
        return match
      }
    }
    for other in list.others {
      for match in try await index.matches(of: other) where confirms(match.patient, by: other) {
        // Two record numbers of one authority are two patients until a merge says otherwise.
        if !match.patient.knownIdentifiers.sharesAuthority(with: list.record) { return match }
      }
    }
    return try await change.adoptSamplePatient(list.record, born: person.born).map {
      PatientIndex.Match(profiles: [$0])
    }
  }
}
