internal import ImageKit
internal import Items
internal import Records

/// Says in DICOM's attributes what the chart knows of a scheduled step.
enum WorklistEntry {
  /// Each attribute that an entry can have, and that a query can therefore match.
  static let matchedPaths: Set<[DICOMTag]> = {
    let top: [DICOMTag] = [
      .accessionNumber, .studyInstanceUID, .patientName, .patientID, .issuerOfPatientID, .patientBirthDate, .patientSex,
      WorklistTag.requestingPhysician, WorklistTag.procedureDescription, WorklistTag.procedureID, WorklistTag.reason,
      WorklistTag.priority, WorklistTag.placerNumber, WorklistTag.fillerNumber,
    ]
    let ofStep: [DICOMTag] = [
      .modality, WorklistTag.startDate, WorklistTag.startTime, WorklistTag.stepDescription, WorklistTag.stepID,
      WorklistTag.stepStatus,
    ]
    let paths: [[DICOMTag]] = top.map { [$0] } + ofStep.map { [WorklistTag.steps, $0] }
    return Set(paths + [[WorklistTag.procedureCodes, WorklistTag.codeValue]])
  }()

  private static let priorities = ["STAT": "STAT", "URGENT": "HIGH", "ROUTINE": "ROUTINE"]
  private static let longTextMax = 64
  private static let definitelyPregnant = "3"

  static func attributes(of step: ScheduledStep, modality: String, stations: [String]) -> DICOMSet {
    let name = prose([step.procedureName, step.procedureCode].compactMap(\.self).first { !$0.isEmpty })
    let description = description(name, side: step.side)
    var inner = DICOMSet()
    inner.put(.modality, "CS", modality)
    inner.set(WorklistTag.station, "AE", stations.filter { DICOMSet.suits($0, "AE") }.map { .text($0) })
    inner.put(WorklistTag.startDate, "DA", step.day)
    inner.put(WorklistTag.startTime, "TM", step.time ?? "000000")
    inner.put(WorklistTag.stepDescription, "LO", description)
    inner.put(WorklistTag.stepID, "SH", step.id)
    inner.put(WorklistTag.stepStatus, "CS", step.hasBegun ? "STARTED" : "SCHEDULED")
    var code = DICOMSet()
    code.put(WorklistTag.codeValue, "SH", step.procedureCode)
    // DICOM's designator for a local code.
    code.put(WorklistTag.codingScheme, "SH", "L")
    code.put(WorklistTag.codeMeaning, "LO", name)
    var entry = precautions(of: step)
    entry.set(WorklistTag.steps, items: [inner])
    entry.set(WorklistTag.procedureCodes, items: code.text(WorklistTag.codeValue) == nil ? [] : [code])
    entry.put(.accessionNumber, "SH", step.accession)
    entry.put(.studyInstanceUID, "UI", step.studyUID)
    entry.put(WorklistTag.requestingPhysician, "PN", prose(step.physician.map(namePart)))
    entry.put(WorklistTag.referringPhysician, "PN", prose(step.precautions.referrer.map(namePart)))
    entry.put(WorklistTag.procedureDescription, "LO", description)
    entry.put(WorklistTag.procedureID, "SH", step.id)
    entry.put(WorklistTag.reason, "LO", prose(step.indication))
    entry.put(WorklistTag.priority, "SH", priorities[step.priority ?? ""])
    entry.put(WorklistTag.placerNumber, "LO", step.placerNumber)
    entry.put(WorklistTag.fillerNumber, "LO", step.fillerNumber)
    return entry
  }

  private static func precautions(of step: ScheduledStep) -> DICOMSet {
    var set = DICOMSet()
    set.set(WorklistTag.allergies, "LO", step.allergies.compactMap { prose($0) }.map { .text($0) })
    let alerts: [String] = step.doubts + lines(of: step.alerts ?? "")
    set.set(WorklistTag.medicalAlerts, "LO", alerts.compactMap { prose($0) }.map { .text($0) })
    set.put(WorklistTag.patientState, "LO", prose(step.patientState))
    set.put(WorklistTag.pregnancyStatus, "US", step.precautions.isPregnant ? definitelyPregnant : nil)
    set.put(WorklistTag.weight, "DS", step.precautions.weightKg)
    set.put(WorklistTag.height, "DS", step.precautions.heightM)
    return set
  }

  /// The patient's name with all its parts. The fourth would be a prefix.
  static func wholeName(of patient: PresentPatient, in step: ScheduledStep) -> String {
    var parts = [patient.family, patient.given, step.middleName ?? "", "", step.nameSuffix ?? ""]
    while parts.last == "" { parts.removeLast() }
    return parts.map(namePart).joined(separator: "^")
  }

  private static func namePart(_ text: String) -> String { String(text.map { "^=\\".contains($0) ? " " : $0 }) }

  /// IHE appends the side to the procedure. A long name is cut, so that the side stays.
  private static func description(_ name: String?, side: String?) -> String? {
    guard let side = prose(side, lengthMax: longTextMax / 2) else { return name }
    guard let name = prose(name, lengthMax: longTextMax - side.unicodeScalars.count - 1) else { return side }
    return "\(name) \(side)"
  }

  /// A long text becomes several values, because a cut could hide the alert that matters.
  private static func lines(of text: String) -> [String] {
    var lines: [String] = []
    var rest = text.unicodeScalars[...]
    while !rest.isEmpty {
      let most = rest.prefix(longTextMax)
      let end = most.endIndex == rest.endIndex ? most.endIndex : most.lastIndex(of: " ") ?? most.endIndex
      lines.append(String(Substring(rest[..<end])))
      rest = rest[end...].drop { $0 == " " }
    }
    return lines
  }

  /// Name and number stay whole even if DICOM finds them too long. A cut one could be another patient's.
  static func attributes(of patient: PresentPatient) -> DICOMSet {
    var set = DICOMSet()
    set.set(.patientName, "PN", [.text(patient.given.isEmpty ? patient.family : "\(patient.family)^\(patient.given)")])
    set.set(.patientID, "LO", [.text(patient.id)])
    set.put(.issuerOfPatientID, "LO", patient.issuers.first)
    set.put(.patientBirthDate, "DA", patient.birthDate)
    set.put(.patientSex, "CS", patient.sex)
    return set
  }

  private static func prose(_ text: String?, lengthMax: Int = longTextMax) -> String? {
    guard let scalars = text?.unicodeScalars.map({ $0 == "\\" ? "/" : $0.value < 0x20 ? " " : $0 }) else { return nil }
    let kept = scalars.count > lengthMax ? scalars.prefix(lengthMax - 3) + [".", ".", "."] : scalars[...]
    return String(String.UnicodeScalarView(kept))
  }
}

extension DICOMSet {
  /// A value that does not suit its VR is left out, because scanners drop such an entry or cut the value.
  /// ``DICOMValue`` checks more, but takes milliseconds for each entry.
  fileprivate mutating func put(_ tag: DICOMTag, _ vr: String, _ text: String?) {
    set(tag, vr, Self.suits(text ?? "", vr) ? [.text(text ?? "")] : [])
  }

  fileprivate static func suits(_ text: String, _ vr: String) -> Bool {
    let scalars = text.unicodeScalars
    let hasForm =
      switch vr {
      case "DA": scalars.count == 8
      case "CS": scalars.count <= 16 && scalars.allSatisfy(\.isASCII)
      default: scalars.count <= (vr == "AE" || vr == "SH" ? 16 : 64)
      }
    return hasForm && !scalars.isEmpty && scalars.allSatisfy { $0.value >= 0x20 && $0 != "\\" }
  }
}
