/// The main parts of a CT dose report (PS3.16, TID 10011).
extension SyntheticStudy {
  package struct Irradiation: Sendable {
    package let uid: String
    /// In tenths of mGy, and of mGy·cm.
    let ctdiTenths: Int
    package let dlpTenths: Int
  }

  /// One for each phase of a CT. One study in 25 gets four times the usual dose.
  package var irradiations: [Irradiation] {
    guard let dose = procedure.dose else { return [] }
    let percent = (85 + draw("build", below: 31)) * (draw("outlier", below: 25) == 0 ? 4 : 1)
    let tenths = dose.mGy * percent / 10
    return (0..<(hasContrast ? 2 : 1)).map {
      Irradiation(uid: uid(of: "event/\($0)"), ctdiTenths: tenths, dlpTenths: tenths * dose.cm)
    }
  }

  /// Nil unless it is a CT. Another `number` gives another report of the same events.
  package func doseReport(number: Int = 1) -> SyntheticInstance? {
    let events = irradiations
    guard !events.isEmpty else { return nil }
    let totals = [
      measure((113_812, "Total Number of Irradiation Events"), tenths: 10 * events.count, "{events}"),
      measure((113_813, "CT Dose Length Product Total"), tenths: events.map(\.dlpTenths).reduce(0, +), "mGy.cm"),
    ]
    let start = item(
      "DATETIME", (113_809, "Start of X-Ray Irradiation"), ["DateTime=\(stamp)", "RelationshipType=HAS OBS CONTEXT"])
    let content = [start, container((113_811, "CT Accumulated Dose Data"), totals)] + events.map(acquisition)
    let own = [
      "Modality=SR", "SeriesDescription=Dose report", "CompletionFlag=COMPLETE", "VerificationFlag=UNVERIFIED",
      "DeviceSerialNumber=1", "SoftwareVersions=1", "ReferencedPerformedProcedureStepSequence=",
      "PerformedProcedureCodeSequence=",
    ]
    let report = container((113_701, "X-Ray Radiation Dose Report"), content)
    return instance(number, series: 99, storageClass: "88.67", own + report)
  }

  private func acquisition(_ event: Irradiation) -> [String] {
    let isHead = procedure.phantom.part == "HEAD"
    let phantom = isHead ? (113_690, "IEC Head Dosimetry Phantom") : (113_691, "IEC Body Dosimetry Phantom")
    let dose = [
      measure((113_830, "Mean CTDIvol"), tenths: event.ctdiTenths, "mGy"),
      choice((113_835, "CTDIw Phantom Type"), phantom), measure((113_838, "DLP"), tenths: event.dlpTenths, "mGy.cm"),
    ]
    let content = [
      item("TEXT", (125_203, "Acquisition Protocol"), ["TextValue=\(procedure.text)"]),
      choice((113_820, "CT Acquisition Type"), (113_804, "Sequenced Acquisition")),
      item("UIDREF", (113_769, "Irradiation Event UID"), ["UID=\(event.uid)"]), container((113_829, "CT Dose"), dose),
    ]
    return container((113_819, "CT Acquisition"), content)
  }
}

private typealias Concept = (code: Int, meaning: String)

private func sequence(_ keyword: String, _ items: [[String]]) -> [String] {
  items.enumerated().flatMap { place, lines in lines.map { "\(keyword)[\(place)].\($0)" } }
}

private func code(_ keyword: String, _ value: String, _ meaning: String, scheme: String = "DCM") -> [String] {
  sequence(keyword, [["CodeValue=\(value)", "CodingSchemeDesignator=\(scheme)", "CodeMeaning=\(meaning)"]])
}

private func item(_ type: String, _ name: Concept, _ value: [String]) -> [String] {
  ["ValueType=\(type)"] + code("ConceptNameCodeSequence", "\(name.code)", name.meaning) + value
}

private func container(_ name: Concept, _ items: [[String]]) -> [String] {
  let content = sequence("ContentSequence", items.map { ["RelationshipType=CONTAINS"] + $0 })
  return item("CONTAINER", name, ["ContinuityOfContent=SEPARATE"] + content)
}

private func choice(_ name: Concept, _ value: Concept) -> [String] {
  item("CODE", name, code("ConceptCodeSequence", "\(value.code)", value.meaning))
}

private func measure(_ name: Concept, tenths: Int, _ unit: String) -> [String] {
  let units = code("MeasurementUnitsCodeSequence", unit, unit, scheme: "UCUM")
  return item("NUM", name, sequence("MeasuredValueSequence", [["NumericValue=\(tenths / 10).\(tenths % 10)"] + units]))
}
