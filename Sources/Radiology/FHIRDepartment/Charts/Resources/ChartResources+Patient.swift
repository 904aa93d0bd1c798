internal import Client
internal import Dates
internal import Items
internal import Records

extension ChartResources {
  private static let genders = [
    "FEMALE": "female", "F": "female", "MALE": "male", "M": "male", "OTHER": "other", "O": "other",
    "UNKNOWN": "unknown", "U": "unknown",
  ]
  private static let clinicalSubjects = ["allergies", "diagnoses", "death"]
  private static let visitStatuses: [EncounterStatus: String] = [
    .planned: "planned", .open: "in-progress", .finished: "finished", .cancelled: "cancelled",
  ]
  private static let visitClasses = [
    "EMERGENCY": "EMER", "INPATIENT": "IMP", "OUTPATIENT": "AMB", "PREADMISSION": "PRENC",
  ]

  /// Without a profile it has only its id, so that references to it hold.
  var patient: JSONValue {
    let id = ChartItems.id(ofPatient: chart.patient)
    guard let profile = chart.profile else { return resource("Patient", id: id, [:]) }
    let name = Make.object([
      "family": Make.text(profile.words(\.lastName)),
      "given": Make.list([Make.text(profile.words(\.firstName)), Make.text(profile.words(\.middleName))]),
      "suffix": Make.list([Make.text(profile.words(\.nameSuffix))]),
    ])
    let links = (chart.mergedInto.map { [("replaced-by", $0)] } ?? chart.origins.map { ("replaces", $0) }).map {
      Make.object(["other": Make.reference("Patient", ChartItems.id(ofPatient: $1)), "type": .text($0)])
    }
    let death = profile.deathEntry?.state
    let diedAt = death == .deceased ? profile.deathEntry?.diedAt?.asTime : nil
    // Otherwise an empty search for allergies would look as if none were sent.
    let gaps = profile.unstoredSubjects.filter(Self.clinicalSubjects.contains).map {
      Make.object(["url": .text(Make.ownSystems + "not-stored"), "valueCode": .text($0)])
    }
    return resource(
      "Patient", id: id,
      [
        "meta": ChartDoubts(profile.doubtKinds).meta, "extension": Make.list(gaps),
        "identifier": Make.list(identifiers(of: profile)), "active": .bool(chart.mergedInto == nil),
        "name": Make.list([name]), "gender": Make.text(profile.code(\.gender, among: Self.genders)),
        "birthDate": Make.text(profile.date(\.dateOfBirth)), "deceasedDateTime": Make.text(diedAt),
        "deceasedBoolean": diedAt == nil ? death.map { .bool($0 == .deceased) } : nil, "link": Make.list(links),
      ])
  }

  func encounter(_ item: Encounter) -> JSONValue {
    let system = Self.system("visit", of: item.visitAuthority)
    let kind = Make.coding(item.code(\.department, among: Self.visitClasses), of: Make.terminology + "v3-ActCode")
    let attender = Make.named(item.words(\.attendingPhysician)).flatMap {
      Make.object([
        "type": Make.list([Make.concept("ATND", of: Make.terminology + "v3-ParticipationType")]), "individual": $0,
      ])
    }
    return resource(
      "Encounter", id: chart.id(of: item),
      [
        "identifier": Make.list([Make.identifier(item.words(\.visitNumber), type: "VN", system: system)]),
        "status": .text(item.code(\.encounterStatus, among: Self.visitStatuses) ?? "unknown"),
        "class": kind ?? Make.coding(item.code(\.department), of: Make.ownSystems + "department") ?? Make.unknown,
        "participant": Make.list([attender]), "period": Self.period(item.time(\.startedAt), item.time(\.endedAt)),
        "location": Make.list([Make.object(["location": Make.named(item.words(\.location))])]),
      ])
  }

  /// The valid record number is the first. The table does not know the types of other authorities' numbers.
  private func identifiers(of profile: Patient) -> [JSONValue?] {
    let number = profile.words(\.recordNumber)
    let authority = profile.assigningAuthority
    let entries = [IdentifierEntry([\.number: number ?? "", \.authority: authority ?? ""])] + profile.identifiers
    let listed = entries.flatMap { entry in
      let value = entry.number?.asWords
      let names = [entry.authority, entry.universalId].compactMap(\.self)
      let isOwn = names.contains(authority ?? "")
      return names.map {
        Make.identifier(value, type: isOwn ? "MR" : nil, system: Self.system("mrn", of: $0))?.setting([
          "use": isOwn ? .text(value == number ? "usual" : "old") : nil, "assigner": Make.named(names[0].asWords),
        ])
      }
    }
    let mrn = entries.contains { $0.number == profile.mrn } ? nil : profile.words(\.mrn)
    return listed + [Make.identifier(mrn, type: "MR", system: Self.system("mrn", of: nil))]
  }

  private static func system(_ kind: String, of authority: String?) -> String {
    if let oid = authority?.asUID { return "urn:oid:\(oid)" }
    return Make.ownSystems + kind + (authority?.asCode.map { ":" + PercentText.encoded($0) } ?? "")
  }

  /// FHIR allows no end before the start.
  private static func period(_ start: String?, _ end: String?) -> JSONValue? {
    let times = [start, end].compactMap { $0.flatMap { Timestamp($0) } }
    return Make.object(["start": Make.text(start), "end": times == times.sorted() ? Make.text(end) : nil])
  }
}
