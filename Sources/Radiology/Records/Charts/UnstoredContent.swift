internal import HL7

/// Content that the table has no place for. A chart without medications must not look as if none were sent.
enum UnstoredContent {
  private static let subjects = [
    "PRB": "diagnoses", "PR1": "procedures", "RXA": "medications", "RXE": "medications", "RXO": "medications",
  ]
  /// Other messages give these to their order or report.
  private static let subjectsOfADT = ["OBX": "observations", "NTE": "comments", "ORC": "orders", "OBR": "orders"]
  private static let contacts = [(11, "addresses"), (13, "phone numbers"), (14, "phone numbers")]
  /// The gateway reads these, or they say nothing about the patient.
  private static let known: Set = [
    "AIG", "AIL", "AIP", "AIS", "AL1", "DG1", "EVN", "FT1", "IAM", "IAR", "IN1", "IPC", "MRG", "NTE", "OBR", "OBX",
    "ORC", "PID", "PRT", "PV1",
    "RGS", "SCH", "SFT", "TQ1", "TXA", "ZDS",
  ]

  /// Adds the subjects to the profile's `notStored`, and warns the sender of the clinical ones.
  ///
  /// Nearly every message has some of the others, so warnings of them would hide those that matter.
  static func flag(_ group: HL7Message, in patient: Patient, by change: ChartChange) {
    let charges = group.segments.filter { $0.name == "FT1" && !ChargeSegment.price(in: $0).isEmpty }
    if change.type != "DFT", !charges.isEmpty {
      let lines = charges.map {
        "\(ChargeSegment.procedure(in: $0)[1].text ?? "") \(ChargeSegment.price(in: $0)[1, 1].text ?? "")"
      }
      let warning = "FT1: the charge is not billed; send it in a DFT message"
      change.doubt(.unbilledCharge, of: patient, warning, detail: lines.joined(separator: "; "))
      add("charges", to: patient)
    }
    for (field, subject) in contacts where isFilled(group["PID"][field]) { add(subject, to: patient) }
    let filled = group.segments.filter(hasContent)
    if filled.count(where: { $0.name == "IN1" }) > 1 { add("further insurances", to: patient) }
    for name in filled.map(\.name) {
      if let subject = subjects[name] ?? (change.type == "ADT" && change.event != "A45" ? subjectsOfADT[name] : nil) {
        change.warn("\(name): \(subject) are not stored; the chart says so")
        add(subject, to: patient)
      } else if !known.contains(name) {
        add(name == "NK1" ? "next of kin" : "other segments", to: patient)
      }
    }
  }

  /// For a message without a visit. In the profile, a pregnancy would outlast its end.
  static func flagPregnancy(_ group: HL7Message, in patient: Patient, by change: ChartChange) {
    guard group["PV1"][15].repetitions.contains(where: { $0[1].text == Precautions.pregnancyCode }) else { return }
    let warning = "PV1-15: the pregnancy is not stored; send it with a visit or an order"
    change.doubt(.disputedPregnancy, of: patient, warning, recurs: true)
    add("pregnancy", to: patient)
  }

  /// A short number in the first field only counts the segments.
  static func hasContent(_ segment: HL7Segment) -> Bool {
    let first = UInt8(segment[1].text ?? "") == nil ? 1 : 2
    return stride(from: first, through: segment.lastField, by: 1).contains { isFilled(segment[$0]) }
  }

  private static func isFilled(_ value: HL7Value) -> Bool { !value.isEmpty && !value.isNull }

  /// - Parameter subjects: as `notStored` lists them.
  static func add(_ subjects: String, to item: Entity<some DiagnosedSchema>) {
    let all = "\(item.notStored ?? ""),\(subjects)".split(separator: ",").map { $0.drop(while: \.isWhitespace) }
    item.notStored = Set(all).sorted().joined(separator: ", ")
  }

  static func remove(_ subject: String, from patient: Patient) {
    guard patient.unstoredSubjects.contains(subject) else { return }
    let rest = patient.unstoredSubjects.filter { $0 != subject }
    patient.notStored = rest.isEmpty ? nil : rest.joined(separator: ", ")
  }
}
