internal import HL7

/// What the chart says about the patient at the time of one order.
package struct Precautions: Sendable {
  /// In HL7 table 0009.
  static let pregnancyCode = "B6"
  /// Some visits are never closed. A pregnancy that one of them names ends anyway.
  private static let pregnancyMsMax = 300 * 86_400_000
  /// Scanners work out doses from the weight. Staff must rather ask than get an old one.
  private static let measureAgeMsMax = 90 * 86_400_000

  /// False means only that no message says so.
  package let isPregnant: Bool
  package let referrer: String?
  package let weightKg: String?
  package let heightM: String?

  package init(for order: Order, in visit: Encounter?, of patient: Patient?) {
    let placedMs = order.createdAt.flatMap(HL7Time.init(iso:))?.ms ?? 0
    func recent(_ field: Patient.TextField) -> String? {
      guard let patient, placedMs - patient.timeMs(of: field) <= Self.measureAgeMsMax else { return nil }
      return patient[field]
    }
    isPregnant = order.namesPregnancy || visit.map { Self.isPregnant(in: $0, atMs: placedMs) } == true
    referrer = order.referringPhysician ?? visit?.referringPhysician
    weightKg = recent(\.bodyWeightKg)
    heightM = recent(\.bodyHeightM)
  }

  private static func isPregnant(in visit: Encounter, atMs ms: Int) -> Bool {
    // A status that came with an order has no time.
    let statedMs = max(visit.timeMs(of: \.ambulatoryStatus), visit.createdAt.flatMap(HL7Time.init(iso:))?.ms ?? 0)
    return visit.namesPregnancy && ms - statedMs <= pregnancyMsMax
  }
}

extension Entity where Schema: VisitSchema {
  var namesPregnancy: Bool {
    (self.ambulatoryStatus ?? "").split(separator: " ").contains(Precautions.pregnancyCode[...])
  }
}
