internal import Items
internal import Records

/// Makes the resources of a chart's allergies and diagnoses. A removed entry has none.
struct ClinicalResources {
  typealias Make = ChartElement

  /// By their names in HL7's table 0396, and a few usual other ones.
  private static let systems = [
    "I10": "http://hl7.org/fhir/sid/icd-10", "ICD10": "http://hl7.org/fhir/sid/icd-10",
    "I10C": "http://hl7.org/fhir/sid/icd-10-cm", "ICD10CM": "http://hl7.org/fhir/sid/icd-10-cm",
    "I9C": "http://hl7.org/fhir/sid/icd-9-cm", "I9CDX": "http://hl7.org/fhir/sid/icd-9-cm",
    "ICD9CM": "http://hl7.org/fhir/sid/icd-9-cm", "SCT": "http://snomed.info/sct", "SNOMEDCT": "http://snomed.info/sct",
    "RXNORM": "http://www.nlm.nih.gov/research/umls/rxnorm", "NDC": "http://hl7.org/fhir/sid/ndc",
    "WC": "http://www.whocc.no/atc", "ATC": "http://www.whocc.no/atc", "UNII": "http://fdasis.nlm.nih.gov",
  ]
  static let categories: [ClinicalKind: String] = [
    .drug: "medication", .food: "food", .environment: "environment",
  ]
  private static let verifications: [ClinicalKind: String] = [
    .admitting: "provisional", .working: "provisional", .final: "confirmed",
  ]

  let chart: ChartItems

  var all: [JSONValue] {
    var resources = chart[Encounter.self].flatMap { visit in visit.diagnoses.map { condition($0, in: visit) } }
    // A merged patient's profile keeps its entries, but the survivor shows them.
    if let profile = chart.profile, chart.mergedInto == nil {
      // The clients' own resources show the other entries.
      let allergies = ClinicalFact.all(.allergies, in: profile.allergyEntries.filter { !$0.isFromFHIR })
      resources += allergies.filter { [.active, .inactive].contains($0.status) }.map(allergy)
      resources += profile.diagnoses.map { condition($0, in: nil) }
    }
    return resources
  }

  static func concept(_ fact: ClinicalFact) -> JSONValue? {
    let codings = fact.entries.map { Make.coding($0.code?.asCode, of: system($0.system)) }
    return Make.object(["coding": Make.list(codings), "text": Make.text(fact.label.asWords)])
  }

  private static func system(_ name: String?) -> String? {
    if let oid = name?.asUID { return "urn:oid:\(oid)" }
    return name.flatMap { systems[$0.uppercased().filter { $0.isLetter || $0.isNumber }] }
  }

  private var patient: JSONValue? { Make.reference("Patient", ChartItems.id(ofPatient: chart.patient)) }

  private func allergy(_ fact: ClinicalFact) -> JSONValue {
    let manifestations = fact.reactions.map { Make.concept(nil, text: $0.asWords) }
    let severity = fact.severity.map { JSONValue.text($0.rawValue.lowercased()) }
    // FHIR has a severity only within a reaction, and no reaction without a manifestation.
    let unknown = severity.flatMap { _ in Make.list([Make.object(["coding": Make.list([Make.unknown])])]) }
    let reaction = Make.object(["manifestation": Make.list(manifestations) ?? unknown, "severity": severity])
    let categories = fact.values(\.kind).map { ClinicalKind(rawValue: $0).flatMap { Self.categories[$0] } }
    let notes = fact.values(\.severity).filter { AllergySeverity(rawValue: $0) == nil }.map {
      Make.object(["text": Make.text("Severity: \($0)".asWords)])
    }
    return resource("AllergyIntolerance", fact, in: nil).setting([
      "clinicalStatus": Self.status(fact.status.rawValue, of: "allergyintolerance-clinical"),
      "verificationStatus": Self.status(fact.certainty?.rawValue, of: "allergyintolerance-verification"),
      "category": Make.list(categories.map(Make.text)), "criticality": fact.severity == .severe ? .text("high") : nil,
      "patient": patient, "note": Make.list(notes), "reaction": Make.list([reaction]),
    ])
  }

  private func condition(_ fact: ClinicalFact, in visit: Encounter?) -> JSONValue {
    let category = visit == nil ? "problem-list-item" : "encounter-diagnosis"
    return resource("Condition", fact, in: visit).setting([
      "clinicalStatus": Self.status(visit == nil ? "active" : nil, of: "condition-clinical"),
      "verificationStatus": Self.status(fact.kind.flatMap { Self.verifications[$0] }, of: "condition-ver-status"),
      "category": Make.list([Self.status(category, of: "condition-category")]), "subject": patient,
      "encounter": Make.reference("Encounter", visit.map { chart.id(of: $0) }),
    ])
  }

  private func resource(_ type: String, _ fact: ClinicalFact, in visit: Encounter?) -> JSONValue {
    // A merge keeps the id. A move to an unrelated patient does not, as for the visit itself.
    let origin = ([chart.patient] + chart.origins).first { $0 == fact.first.firstPatient }
    let owner = origin ?? visit.map { chart.origin(of: $0.item) } ?? chart.patient
    let date = Make.text(fact.values(\.onset).compactMap(\.asTime).min())
    let first = Make.text(fact.values(\.firstAt).compactMap(\.asInstant).min())
    // DG1-5 says when the diagnosis was made, not when the illness began.
    let isAllergy = type == "AllergyIntolerance"
    return JSONValue(fields: [
      "resourceType": .text(type), "id": .text(ChartItems.id([owner, type, fact.first.id ?? fact.label])),
      "code": Self.concept(fact), "onsetDateTime": isAllergy ? date : nil,
      "recordedDate": isAllergy ? first : date ?? first,
    ])
  }

  private static func status(_ word: String?, of system: String) -> JSONValue? {
    Make.concept(word?.lowercased(), of: Make.terminology + system)
  }
}
