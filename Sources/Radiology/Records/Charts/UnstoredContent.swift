internal import HL7

/// Clinical segments that the table has no place for. A chart without allergies must not look as if none were sent.
enum UnstoredContent {
  private static let subjects = ["AL1": "allergies", "IAM": "allergies", "DG1": "diagnoses", "PR1": "procedures"]
  /// Other messages give these to their order or report.
  private static let subjectsOfADT = ["OBX": "observations", "NTE": "comments"]

  /// Warns the sender, and adds the subjects to the profile's `notStored`.
  static func flag(_ group: HL7Message, in patient: RecordItem, by change: ChartChange) {
    if change.type != "DFT", group.segments.contains(where: { $0.name == "FT1" && !$0[11].or($0[12]).isEmpty }) {
      change.warn("FT1: the charge is not billed; send it in a DFT message")
      add("charges", to: patient)
    }
    if group["PID"][29][1].text != nil || group["PID"][30][1].text == "Y" {
      change.warn("PID-29, PID-30: the patient's death is not stored; the chart says so")
      add("death", to: patient)
    }
    for segment in group.segments {
      guard let subject = subjects[segment.name] ?? (change.type == "ADT" ? subjectsOfADT[segment.name] : nil),
        (3...5).contains(where: { !segment[$0].isEmpty })
      else { continue }
      change.warn("\(segment.name): \(subject) are not stored; the chart says so")
      add(subject, to: patient)
    }
  }

  /// - Parameter subjects: as `notStored` lists them.
  static func add(_ subjects: String, to patient: RecordItem) {
    let all = "\(patient["notStored"] ?? "") \(subjects)".split(whereSeparator: { !$0.isLetter })
    patient["notStored"] = Set(all).sorted().joined(separator: ", ")
  }
}
