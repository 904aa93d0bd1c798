internal import HL7

/// A patient's weight or height, as an OBX gives it. The profile keeps the latest of each.
struct BodyMeasure {
  /// Codes of LOINC, and texts in capitals.
  private let names: Set<String>
  /// From each unit to that of the attribute.
  private let factors: [String: Double]
  private let plausible: ClosedRange<Double>
  private let field: Patient.TextField

  private static var all: [BodyMeasure] {
    [
      BodyMeasure(
        names: ["29463-7", "3141-9", "BODY WEIGHT", "WEIGHT"],
        factors: ["kg": 1, "g": 0.001, "lb": 0.453_592_37, "lbs": 0.453_592_37, "[lb_av]": 0.453_592_37],
        plausible: 0.2...700, field: \.bodyWeightKg),
      BodyMeasure(
        names: ["8302-2", "3137-7", "BODY HEIGHT", "HEIGHT"],
        factors: ["m": 1, "cm": 0.01, "in": 0.0254, "[in_i]": 0.0254], plausible: 0.2...2.8, field: \.bodyHeightM),
    ]
  }

  /// Returns the segments that it has stored. A report's "weight" may be that of a fetus or an organ.
  static func record(_ group: HL7Message, in patient: Patient, by change: ChartChange) -> [HL7Segment] {
    let bringsResult = ["ORU", "MDM", "DFT"].contains(change.type) || group["ORC"][1].text == "RE"
    if bringsResult || change.mayBeOfTwin { return [] }
    var stored: [HL7Segment] = []
    for segment in group.segments where segment.name == "OBX" && !segment[5].isEmpty {
      guard let measure = all.first(where: { $0.isNamed(by: segment[3]) }) else { continue }
      if measure.store(segment, in: patient, by: change) {
        stored.append(segment)
      } else {
        let warning = "\(segment[5].place): the worklist lacks this weight or height; check its number and unit"
        let sent = [segment[3][2].or(segment[3][1]), segment[5], segment[6][1]].compactMap(\.text)
        change.doubt(.unreadableMeasure, of: patient, warning, detail: sent.joined(separator: " "))
      }
    }
    return stored
  }

  /// The survivor of a merge gets the later of each.
  static func absorb(_ old: Patient, into survivor: Patient) {
    for field in all.map(\.field) { survivor.set(field, old[field], asOf: old.timeMs(of: field)) }
  }

  private func isNamed(by identifier: HL7Value) -> Bool {
    [identifier[1], identifier[2]].contains { names.contains($0.text?.uppercased() ?? "") }
  }

  /// Returns false if the value cannot be read.
  private func store(_ segment: HL7Segment, in patient: Patient, by change: ChartChange) -> Bool {
    let value = value(of: segment)
    let isWithdrawn = ["D", "W"].contains(segment[11].text)
    if segment[5].isNull || (isWithdrawn && value == patient[field]) {
      patient.set(field, "", by: change.stamp(.statement))
    } else if !isWithdrawn, let measured = try? change.moment(segment[14]) {
      // A sender may repeat a measurement that is months old.
      let stamp = Stamp(sender: change.envelope.sender, ms: min(measured.ms, change.time.ms), weight: .statement)
      let isOld = patient.timeMs(of: field) - stamp.ms > RecordLimits.futureMsMax
      if !isOld { patient.set(field, value, by: stamp) }
    } else if !isWithdrawn {
      patient.set(field, value, by: change.stamp(.statement))
    }
    return value != nil || segment[5].isNull
  }

  private func value(of segment: HL7Segment) -> String? {
    let unit = segment[6][1].or(segment[6][2]).text?.lowercased()
    guard let factor = factors[unit ?? ""], let number = Double(segment[5].text ?? ""),
      plausible.contains(number * factor)
    else { return nil }
    return String((number * factor * 1_000).rounded() / 1_000)
  }
}
