internal import HL7

/// What staff must know at the scanner: side, alerts, pregnancy and station.
extension ChartChange {
  private static let stationLengthMax = 16

  /// A side belongs to its procedure. A filler or a scheduler may have another code for the same one.
  func copySide(_ fields: OrderFields, to order: Order, formerCode: String?, asOf ms: Int) throws {
    let side = OrderSide(fields.request)
    if side.namesSeveral { warn("OBR-46: the order names several sides; the worklist shows them all") }
    let onlyRenames = fields.isNew || type == "SIU"
    let hasOtherProcedure = !(formerCode ?? "").isEmpty && formerCode != order.procedureCode && !onlyRenames
    if hasOtherProcedure, side.change == nil, order.laterality != nil {
      order.set(\.laterality, "", asOf: ms)
      warn("OBR-46: the new procedure has no side; send it again if it still holds")
    }
    try store(side.change, from: fields.request[46], as: \.laterality, in: order, asOf: ms)
  }

  /// An order for a station that cannot exist, or that has another modality, would be on no scanner's list.
  func copyStations(_ fields: OrderFields, to order: Order, formerModality: String?, asOf ms: Int) {
    let stated = fields.stations.filter { !$0.isEmpty }
    if stated.isEmpty {
      let hasOtherModality = formerModality != nil && formerModality != order.modality
      if hasOtherModality, order.stationTitles != nil { order.set(\.stationTitles, "", asOf: ms) }
      return
    }
    var titles = Set(stated.compactMap { $0[1].text })
    if !titles.allSatisfy(Self.isStationTitle) {
      warn("IPC-9: the station is no AE title; all stations get the order")
      titles = []
    }
    order.set(\.stationTitles, titles.sorted().joined(separator: "\\"), asOf: ms)
  }

  private static func isStationTitle(_ text: String) -> Bool {
    text.utf8.count <= stationLengthMax && text.utf8.allSatisfy { (0x20...0x7E).contains($0) } && !text.contains("\\")
  }

  func copyPrecautions(_ fields: OrderFields, to order: Order, asOf ms: Int) throws {
    // Many senders have the indication in OBR-13. That never replaces one from OBR-31.
    let hasOwnReason = order.clinicalIndication != nil && order.clinicalIndication != order.medicalAlerts
    let alerts = fields.alerts.listed(separator: "; ") { $0 }
    let reason = fields.reason.change ?? (hasOwnReason ? nil : alerts)
    try store(alerts, from: fields.alerts, as: \.medicalAlerts, in: order, asOf: ms)
    try store(reason, from: fields.reason, as: \.clinicalIndication, in: order, asOf: ms)
    let danger = fields.danger.listed(separator: "; ") { $0[2].or($0[1]) }
    try store(danger, from: fields.danger, as: \.patientState, in: order, asOf: ms)
    if let presentVisit { try copyVisit(presentVisit, to: order, asOf: ms) }
  }

  func copyVisit<Schema: VisitSchema>(_ visit: HL7Segment, to entity: Entity<Schema>, asOf ms: Int) throws {
    entity.set(\.referringPhysician, try physician(visit[8]), asOf: ms)
    let codes = visit[15].listed(separator: " ") { $0[1] }
    try store(codes?.uppercased(), from: visit[15], as: \.ambulatoryStatus, in: entity, asOf: ms)
  }
}

extension HL7Value {
  /// One part of each repetition, as a ``change``.
  fileprivate func listed(separator: String, _ part: (HL7Value) -> HL7Value) -> String? {
    let texts = repetitions.map(part).filter { !$0.isEmpty }.compactMap(\.text)
    return texts.isEmpty && !isNull ? nil : texts.joined(separator: separator)
  }
}
