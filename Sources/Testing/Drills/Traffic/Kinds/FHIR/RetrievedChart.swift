internal import Items
internal import OS
internal import Senders

/// What FHIR searches find for one record number.
struct RetrievedChart: Sendable {
  private static let icd10 = "http://hl7.org/fhir/sid/icd-10-cm"
  private static let findingTypes = ["Condition", "Observation"]

  /// By type.
  private var resources: [String: [JSONValue]] = [:]
  private var pdfTexts: [String] = []

  /// How many resources of each type refer to the exam's patient.
  static func counts(of exam: StudyTally.Exam) -> [String: Int] {
    let findings = exam.reports.last?.codes.count ?? 0
    return [
      "Encounter": 1, "ServiceRequest": 1, "ImagingStudy": exam.study.matchesOrder ? 1 : 0, "DiagnosticReport": 1,
      "DocumentReference": 1, "Condition": findings, "Observation": findings,
    ]
  }

  init(_ exam: StudyTally.Exam, from store: DrillDatastore) async throws {
    resources["Patient"] = try await store.search("Patient?identifier=\(exam.study.recordNumber)")
    guard let id = texts("Patient", "id").first else { return }
    for type in Self.counts(of: exam).keys { resources[type] = try await store.search("\(type)?patient=\(id)") }
    for url in texts("DocumentReference", "content.attachment.url") {
      let pdf = try await store.get(url, as: "application/pdf")
      pdfTexts.append(try await BackgroundThread.run { try PrintedReport.text(of: pdf) })
    }
  }

  /// The first difference from what was acknowledged.
  func flaw(against exam: StudyTally.Exam) -> String? {
    guard let report = exam.reports.last else { return "has a visit that did not end" }
    for (type, count) in [("Patient", 1)] + Self.counts(of: exam).sorted(by: <) where all(type).count != count {
      return "has \(all(type).count) of \(type) in place of \(count)"
    }
    for (type, path, expected) in facts(of: exam, report)
    where all(type).contains(where: { $0.texts(at: path) != expected }) {
      return "has a wrong \(type).\(path)"
    }
    let study = exam.study
    let printed = [study.recordNumber, study.orderedAccession, report.impression] + report.findings
    let outdated = exam.reports.dropLast().flatMap { $0.findings + [$0.impression] }.filter { !printed.contains($0) }
    return TrafficFinding.first(of: [
      "has another order": !texts("ServiceRequest", "identifier.value").contains(study.orderedAccession),
      "has another study": texts("ImagingStudy", "identifier.value").contains("urn:oid:\(study.uid)")
        != study.matchesOrder,
      "has a report that was not coded": !texts("DocumentReference", "meta.tag.code").contains("coded"),
      "has wrong codes": Self.findingTypes.contains { codes(of: $0) != report.codes },
      "has \(pdfTexts.count) PDFs": pdfTexts.count != 1,
      "has a PDF that lacks text": !printed.allSatisfy { pdfTexts.joined().contains($0) },
      "has a PDF with outdated text": outdated.contains { pdfTexts.joined().contains($0) },
    ])
  }

  /// Types, each with a path and its values.
  private func facts(of exam: StudyTally.Exam, _ report: SyntheticReport) -> [(String, String, [String])] {
    let name = exam.study.patientName.split(separator: "^").map(String.init)
    let own: [(String, String, [String])] = [
      ("Patient", "name.family", [name[0]]), ("Patient", "name.given", [name[1]]),
      ("Encounter", "status", ["finished"]), ("ServiceRequest", "status", ["completed"]),
      ("ServiceRequest", "code.coding.code", [exam.study.procedureCode]),
      ("ImagingStudy", "numberOfInstances", ["\(exam.acknowledged.count)"]),
      ("DiagnosticReport", "status", [exam.reports.count > 1 ? "amended" : "final"]),
      ("DiagnosticReport", "conclusion", [report.impression]),
      ("DiagnosticReport", "basedOn.reference", references("ServiceRequest")),
      ("DiagnosticReport", "imagingStudy.reference", references("ImagingStudy")),
      ("Condition", "evidence.detail.reference", references("DocumentReference")),
      ("Observation", "derivedFrom.reference", references("DocumentReference")),
    ]
    return own + Self.counts(of: exam).keys.sorted().map { ($0, "subject.reference", references("Patient")) }
  }

  private func codes(of type: String) -> [String] {
    all(type).flatMap { $0.values(at: "code.coding") }.filter { $0["system"]?.text == Self.icd10 }
      .flatMap { $0.texts(at: "code") }
  }

  private func all(_ type: String) -> [JSONValue] { resources[type] ?? [] }
  private func references(_ type: String) -> [String] { all(type).map(\.reference) }
  private func texts(_ type: String, _ path: String) -> [String] { all(type).flatMap { $0.texts(at: path) } }
}
