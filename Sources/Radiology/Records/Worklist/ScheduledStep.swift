internal import HL7

/// An order as a scanner's worklist shows it. An order is one requested procedure with one step.
package struct ScheduledStep: Sendable {
  /// So long an order without an appointment stays on today's list.
  static let carryOverMs = 7 * 86_400_000
  /// A start that is no later than this after the order was placed means "at once".
  private static let atOnceMs = 900_000

  package let id: String
  package let studyUID: String
  package let accession: String?
  package let placerNumber: String?
  package let fillerNumber: String?
  /// The worklists that have it. The first one describes it best.
  package let modalities: [String]
  package let procedureCode: String?
  package let procedureName: String?
  package let physician: String?
  package let indication: String?
  package let priority: String?
  package let side: String?
  /// The titles of the order's and the patient's doubts that matter at the scanner, the gravest first.
  package let doubts: [String]
  package let alerts: String?
  package let patientState: String?
  /// The AE titles of its scanners. If there are none, any scanner may take it.
  package let stations: [String]
  package let precautions: Precautions
  package let middleName: String?
  package let nameSuffix: String?
  package let hasBegun: Bool
  /// `YYYYMMDD`, by the site's calendar.
  package let day: String
  /// `HHMMSS`. Nil if the order names only its day, or is left from an earlier one.
  package let time: String?
  /// The patient's active ones.
  package private(set) var allergies: [String] = []

  /// Nil unless the order waits for a scanner.
  init?(_ order: Order, of patient: Patient? = nil, during visit: Encounter? = nil, in zone: HL7Zone, at now: HL7Time) {
    guard let state = order.orderStatus, state.isOpen, order.heldAt == nil else { return nil }
    // A walk-in has no appointment, and counts from its last status on. One that has lost its appointment must wait.
    let hasLostAppointment = order.timeMs(of: \.scheduledDatetime) > 0 && state != .inProgress
    let start = order.scheduledDatetime ?? (hasLostAppointment ? nil : order.statusAt ?? order.createdAt)
    guard let due = start.flatMap(HL7Time.init(iso:)) else { return nil }
    id = order.scheduledStepID
    studyUID = order.worklistUID
    accession = order.accessionNumber ?? order.sampleAccession
    placerNumber = order.placerNumber
    fillerNumber = order.fillerNumber
    modalities = OrderModality.all(code: order.modality, procedure: order.procedureDescription)
    procedureCode = order.procedureCode
    procedureName = order.procedureDescription
    physician = order.orderingPhysician
    indication = order.clinicalIndication
    priority = order.priority
    side = order.laterality
    let kinds = order.doubtKinds + (patient?.doubtKinds ?? [])
    doubts = DoubtKind.ranked(kinds, about: DoubtKind.Concern.atScanner).map(\.title)
    alerts = order.medicalAlerts
    patientState = order.patientState
    stations = (order.stationTitles ?? "").split(separator: "\\").map(String.init)
    precautions = Precautions(for: order, in: visit, of: patient)
    middleName = patient?.middleName
    nameSuffix = patient?.nameSuffix
    hasBegun = state == .inProgress
    let digits = due.digits(in: zone)
    let ownDay = order.scheduledDate?.filter(\.isNumber) ?? String(digits.prefix(8))
    let today = String(now.digits(in: zone).prefix(8))
    let placedMs = order.createdAt.flatMap(HL7Time.init(iso:))?.ms ?? 0
    let isBooked = order.appointmentNumber != nil || due.ms > placedMs + Self.atOnceMs
    // Scanners ask for today. An emergency that was ordered before midnight must still be there after it.
    let isCarriedOver =
      !hasBegun && (order.scheduledDatetime == nil || !isBooked) && ownDay < today
      && now.ms - due.ms <= Self.carryOverMs
    day = isCarriedOver ? today : ownDay
    time = isCarriedOver || order.scheduledDate != nil ? nil : String(digits.dropFirst(8))
    guard let patient else { return }
    allergies = patient.allergies.filter { $0.status == .active }.map(\.label)
    if patient.unstoredSubjects.contains(ClinicalSubject.allergies.rawValue) { allergies.append("List incomplete") }
  }
}

extension Order {
  /// DICOM allows 16 characters. Merges and moves keep it.
  var scheduledStepID: String { RecordKey.digest(["step", self.orderId ?? id]).prefix(16).uppercased() }

  /// `ACC00000703` for the sample order `o-000007-3`, which stores none.
  fileprivate var sampleAccession: String? {
    let parts = id.split(separator: "-")
    guard parts.count == 3, parts[1].count == 6, patientID == "p-\(parts[1])", let place = UInt8(parts[2]), place < 100
    else { return nil }
    return "ACC\(parts[1])\(place < 10 ? "0" : "")\(place)"
  }
}

extension OrderState {
  var isOpen: Bool { isBeforeStart || self == .inProgress }
}

extension HL7Time {
  /// Reads `2026-03-01T08:30:00Z`, also with an offset.
  init?(iso: String) {
    self.init(iso.prefix(10).filter(\.isNumber) + iso.dropFirst(11).filter { $0 != ":" && $0 != "Z" }, in: .utc)
  }
}
