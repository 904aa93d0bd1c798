internal import HL7
internal import Items

/// What an order says beside its numbers and its state.
extension ChartChange {
  private static let priorities: [String: String] = [
    "S": "STAT", "A": "URGENT", "ASAP": "URGENT", "P": "URGENT", "T": "URGENT", "C": "ROUTINE", "R": "ROUTINE",
  ]
  /// HL7's service sections whose modality DICOM abbreviates differently.
  private static let modalities: [String: String] = ["NMR": "MR", "NMS": "NM", "RUS": "US", "VUS": "US", "RX": "DX"]

  func copyDetails(_ fields: OrderFields, to order: Order, asOf ms: Int) throws {
    let code = order.procedureCode
    try copyProcedure(fields, to: order, asOf: ms)
    try copySide(fields, to: order, formerCode: code, asOf: ms)
    let modality = order.modality
    try copy([\.modality: fields.modality, \.dicomStudyUid: fields.studyUID], to: order, asOf: ms)
    order.modality = order.modality.map { Self.modalities[$0.uppercased()] ?? $0.uppercased() }
    if fields.isNew, let code = fields.modality.text, !OrderModality.isKnown(code.uppercased()) {
      warn("\(fields.modality.place): the modality is unknown; only a device that asks for this code gets the order")
    }
    copyStations(fields, to: order, formerModality: modality, asOf: ms)
    try copyPrecautions(fields, to: order, asOf: ms)
    order.set(\.orderingPhysician, try physician(fields.physician), asOf: ms)
    order.set(\.priority, word(fields.priority, Self.priorities), asOf: ms)
    try copyStart(fields, to: order, asOf: ms)
    try copyCharge(fields, to: order, asOf: ms)
    order.priority = order.priority ?? "ROUTINE"
    order.require(\.orderingPhysician, \.procedureCode)
  }

  /// Other reports only fill in what their order lacks. A correction says what was really examined.
  func correctProcedure(_ fields: OrderFields, of order: Order) throws {
    let code = order.procedureCode
    if fields.procedureCode.text == nil {
      try copy([\.procedureDescription: fields.procedureName], to: order, asOf: time.ms)
    } else {
      try copyProcedure(fields, to: order, asOf: time.ms)
    }
    try copySide(fields, to: order, formerCode: code, asOf: time.ms)
    try copyCharge(fields, to: order, asOf: time.ms)
  }

  /// A placer repeats the time that it asked for in each message. That must not undo an appointment.
  private func copyStart(_ fields: OrderFields, to order: Order, asOf ms: Int) throws {
    guard let start = try timeChange(fields.start) else { return }
    if type != "SIU" {
      let isRepeated = start == order.requestedDatetime && start != order.scheduledDatetime
      order.set(\.requestedDatetime, start, asOf: ms)
      if isRepeated { return }
    }
    guard ms >= order.timeMs(of: \.scheduledDatetime) else { return }
    order.set(\.scheduledDatetime, start, asOf: ms)
    order.scheduledDate = try bareDay(fields.start)
  }

  private func copyCharge(_ fields: OrderFields, to order: Order, asOf ms: Int) throws {
    if let charge = fields.charge.text, ChargeSegment.amount(charge) == nil {
      throw fields.charge.fault(.dataType, "the charge is no amount such as 120.50")
    }
    order.set(\.charge, fields.charge.change, asOf: ms)
  }

  /// A description belongs to its code. It never stays beside another one.
  private func copyProcedure(_ fields: OrderFields, to order: Order, asOf ms: Int) throws {
    guard !fields.procedure.isEmpty else { return }
    if fields.procedureCode.text == nil || fields.procedureCode.text != order.procedureCode {
      guard ms >= order.timeMs(of: \.procedureCode) else { return }
      order.set(\.procedureCode, "", asOf: ms)
      order.procedureDescription = nil
    }
    let nameMs = order.procedureDescription == nil ? max(ms, order.timeMs(of: \.procedureDescription)) : ms
    try copy([\.procedureCode: fields.procedureCode], to: order, asOf: ms)
    try copy([\.procedureDescription: fields.procedureName], to: order, asOf: nameMs)
  }

  /// Comments and observations that are no report. A new note may correct an old one or add to it, so all stay.
  func addNotes(_ segments: [HL7Segment], to order: Order) async throws {
    let enclosures = try enclosures(in: segments)
    try await attach(enclosures, to: order)
    guard let text = try ReportContent(segments, marks: enclosures.marks).observations.text else { return }
    let notes = order.notes
    guard notes.last(where: { $0.at ?? "" <= time.iso })?.text != text else { return }
    order.notes = (notes + [OrderNote([\.at: time.iso, \.text: text])]).sorted { $0.at ?? "" < $1.at ?? "" }
  }

  /// By the site's calendar, or else the sender's.
  func day(_ value: HL7Value) throws -> String? {
    try moment(value)?.day(in: rules.siteZone ?? rules.zone ?? HL7Zone(offsetOf: value[1, 1].text ?? "") ?? zone)
  }

  /// The day of a value that has no time. A reader in another zone must see that same day.
  func bareDay(_ value: HL7Value) throws -> String? {
    value[1, 1].text?.prefix(while: \.isNumber).count == 8 ? try day(value) : nil
  }
}
