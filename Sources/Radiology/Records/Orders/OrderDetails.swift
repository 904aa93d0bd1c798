internal import HL7

/// What a message says about an order, beside its numbers and its state. Nil leaves a value alone, and an empty text deletes it.
struct OrderDetails {
  private static let priorities = [
    "S": "STAT", "A": "URGENT", "ASAP": "URGENT", "P": "URGENT", "T": "URGENT", "C": "ROUTINE", "R": "ROUTINE",
  ]
  /// HL7's service sections whose modality DICOM abbreviates differently.
  private static let modalities = ["NMR": "MR", "NMS": "NM", "RUS": "US", "VUS": "US", "RX": "DX"]
  private static let stationLengthMax = 16
  private static let digestLength = 8

  let namesProcedure: Bool
  let code: String?
  let name: String?
  let side: String?
  let price: String?
  let modality: String?
  let studyUID: String?
  let stations: String?
  let alerts: String?
  let reason: String?
  let danger: String?
  let physician: String?
  let priority: String?
  let hasUnknownPriority: Bool
  let start: String?
  /// Only if the start is a day without a time.
  let startDay: String?
  let visit: VisitDetails?

  /// - Throws: the fault of the first value that cannot be stored.
  init(_ fields: OrderFields, in change: ChartChange) throws {
    func text(_ value: HL7Value, as field: Order.TextField) throws -> String? {
      try change.bounded(value.change, as: field, from: value)
    }
    namesProcedure = !fields.procedure.isEmpty
    code = try text(fields.procedureCode, as: \.procedureCode)
    name = try text(fields.procedureName, as: \.procedureDescription)
    side = try change.bounded(OrderSide(fields.request).change, as: \OrderSchema.laterality, from: fields.request[46])
    price = try Self.price(fields.charge)
    modality = try text(fields.modality, as: \.modality).map { Self.modalities[$0.uppercased()] ?? $0.uppercased() }
    studyUID = try text(fields.studyUID, as: \.dicomStudyUid)
    stations = Self.stations(fields.stations, in: change)
    alerts = try change.bounded(
      fields.alerts.listed(separator: AlertList.separator) { $0 }, as: \OrderSchema.medicalAlerts, from: fields.alerts)
    reason = try text(fields.reason, as: \.clinicalIndication)
    danger = try change.bounded(
      fields.danger.listed(separator: AlertList.separator) { $0[2].or($0[1]) }, as: \OrderSchema.patientState,
      from: fields.danger)
    physician = try change.physician(fields.physician)
    priority = change.word(fields.priority, Self.priorities)
    hasUnknownPriority = priority == nil && fields.priority.text != nil
    start = try change.timeChange(fields.start)
    startDay = try change.bareDay(fields.start)
    visit = try change.presentVisit.map { try VisitDetails($0, in: change) }
  }

  var procedure: ProcedureName { ProcedureName(code: code, name: name) }

  /// Nil if it names no procedure.
  var procedureDigest: String? {
    namesProcedure ? String(RecordKey.digest([code ?? "", name ?? "", side ?? ""]).prefix(Self.digestLength)) : nil
  }

  private static func price(_ value: HL7Value) throws -> String? {
    if let text = value.text, Money(text) == nil {
      throw value.fault(.dataType, "the charge is no amount such as 120.50")
    }
    return value.change
  }

  /// An order for a station that cannot exist would be on no scanner's list.
  private static func stations(_ values: [HL7Value], in change: ChartChange) -> String? {
    let stated = values.filter { !$0.isEmpty }
    guard !stated.isEmpty else { return nil }
    let titles = Set(stated.compactMap { $0[1].text })
    guard titles.allSatisfy(isStationTitle) else {
      change.warn("IPC-9: the station is no AE title; all stations get the order")
      return ""
    }
    return titles.sorted().joined(separator: "\\")
  }

  private static func isStationTitle(_ text: String) -> Bool {
    text.utf8.count <= stationLengthMax && text.utf8.allSatisfy { (0x20...0x7E).contains($0) } && !text.contains("\\")
  }
}

/// What a PV1 says that a scanner's staff must know.
struct VisitDetails {
  private let referrer: String?
  private let ambulatoryStatus: String?

  init(_ visit: HL7Segment, in change: ChartChange) throws {
    referrer = try change.physician(visit[8])
    let codes = visit[15].listed(separator: " ") { $0[1] }?.uppercased()
    ambulatoryStatus = try change.bounded(codes, as: \EncounterSchema.ambulatoryStatus, from: visit[15])
  }

  func write(to entity: Entity<some VisitSchema>, by stamp: Stamp) {
    entity.set(\.referringPhysician, referrer, by: stamp)
    entity.set(\.ambulatoryStatus, ambulatoryStatus, by: stamp)
  }
}

extension HL7Value {
  /// One part of each repetition, as a ``change``.
  fileprivate func listed(separator: String, _ part: (HL7Value) -> HL7Value) -> String? {
    let texts = repetitions.map(part).filter { !$0.isEmpty }.compactMap(\.text)
    return texts.isEmpty && !isNull ? nil : texts.joined(separator: separator)
  }
}
