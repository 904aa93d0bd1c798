/// How details replace those of an order. Some belong to another value, and go when that changes.
extension OrderDetails {
  /// - Parameter isAppointment: the message is an SIU.
  func write(to order: Order, by stamp: Stamp, isAppointment: Bool) {
    // A filler or a scheduler may have another code for the same procedure.
    let isFirstBooking = isAppointment && order.asRead?.appointmentNumber == nil
    writeProcedure(to: order, by: stamp, mayRename: isFirstBooking || stamp.weight == .opening)
    writeDevice(to: order, by: stamp)
    writePrecautions(to: order, by: stamp)
    writeStart(to: order, by: stamp, isAppointment: isAppointment)
    order.set(\.orderingPhysician, physician, by: stamp)
    order.set(\.priority, priority, by: stamp)
    order.priority = order.priority ?? "ROUTINE"
    order.require(\.orderingPhysician, \.procedureCode)
  }

  /// Other reports only fill in what their order lacks. A correction says what was really examined.
  func correctProcedure(of order: Order, by stamp: Stamp) {
    guard (code ?? "").isEmpty else { return writeProcedure(to: order, by: stamp, mayRename: false) }
    order.set(\.procedureDescription, name, by: stamp)
    order.set(\.laterality, side, by: stamp)
    writePrice(to: order, by: stamp)
  }

  /// A corrected report may correct the price. But its system may not know of another sender's change.
  func correctPrice(of order: Order, by stamp: Stamp) {
    let isOwn = order.timeMs(of: \.charge, by: stamp.sender) == order.timeMs(of: \.charge)
    if isOwn || order.isFromOpening(\.charge) { writePrice(to: order, by: stamp) }
  }

  /// The message's price, if it is for the order's procedure and the order has another one.
  func priceLeftOut(of order: Order) -> Money? {
    guard let sent = Money(price ?? ""), let kept = Money(order.charge ?? ""), sent != kept else { return nil }
    return procedure.isAnotherService(than: ProcedureName(order)) ? nil : sent
  }

  /// Whether the order lacks a clinical value of the message, after ``write(to:by:isAppointment:)``.
  func wasLeftOut(of order: Order) -> Bool {
    let values: KeyValuePairs<Order.TextField, String?> = [
      \.procedureCode: code, \.procedureDescription: name, \.laterality: side, \.medicalAlerts: alerts,
      \.patientState: danger, \.clinicalIndication: reason, \.priority: priority, \.modality: modality,
    ]
    return values.contains { field, value in !(value ?? "").isEmpty && value != order[field] }
  }

  /// Description, side and price belong to their procedure. They never stay beside another one.
  private func writeProcedure(to order: Order, by stamp: Stamp, mayRename: Bool) {
    let former = ProcedureName(order)
    if namesProcedure { writeName(to: order, by: stamp) }
    let present = ProcedureName(order)
    if !mayRename, former.code != nil, former.code != present.code {
      if order.laterality != nil { order.set(\.laterality, "", by: stamp) }
      if order.charge != nil, present.contradicts(former) {
        order.set(\.charge, "", by: stamp)
        order.isPriceOutdated = order.charge == nil
      }
    }
    order.set(\.laterality, side, by: stamp)
    writePrice(to: order, by: stamp)
  }

  private func writeName(to order: Order, by stamp: Stamp) {
    if (code ?? "").isEmpty || code != order.procedureCode {
      guard !order.isLate(stamp, for: \.procedureCode) else { return }
      order.set(\.procedureCode, code ?? "", by: stamp)
      order.procedureDescription = nil
    }
    order.set(\.procedureCode, code, by: stamp)
    order.set(\.procedureDescription, name, by: stamp)
    // Even a late message may name a code that has no name.
    if order.procedureDescription == nil, name != "" { order.procedureDescription = name }
  }

  private func writePrice(to order: Order, by stamp: Stamp) {
    guard let price else { return }
    if procedure.isAnotherService(than: ProcedureName(order)) {
      order.isPriceOutdated = order.charge == nil
    } else {
      order.set(\.charge, price, by: stamp)
      if order.charge != nil { order.isPriceOutdated = false }
    }
  }

  /// A station belongs to its modality.
  private func writeDevice(to order: Order, by stamp: Stamp) {
    let former = order.modality
    order.set(\.modality, modality, by: stamp)
    order.set(\.dicomStudyUid, studyUID, by: stamp)
    if former != nil, former != order.modality, order.stationTitles != nil { order.set(\.stationTitles, "", by: stamp) }
    order.set(\.stationTitles, stations, by: stamp)
  }

  private func writePrecautions(to order: Order, by stamp: Stamp) {
    // Many senders have the indication in OBR-13. That never replaces one from OBR-31.
    let hasOwnReason = order.clinicalIndication != nil && order.clinicalIndication != order.medicalAlerts
    order.set(\.clinicalIndication, reason ?? (hasOwnReason ? nil : alerts), by: stamp)
    order.set(\.medicalAlerts, alerts, by: stamp)
    order.set(\.patientState, danger, by: stamp)
    visit?.write(to: order, by: stamp)
  }

  /// A placer repeats the time that it asked for in each message. That must not undo an appointment.
  private func writeStart(to order: Order, by stamp: Stamp, isAppointment: Bool) {
    guard let start else { return }
    if !isAppointment {
      let isRepeated = start == order.requestedDatetime && start != order.scheduledDatetime
      order.set(\.requestedDatetime, start, by: stamp)
      if isRepeated { return }
    }
    guard !order.isLate(stamp, for: \.scheduledDatetime) else { return }
    order.set(\.scheduledDatetime, start, by: stamp)
    order.scheduledDate = startDay
  }
}
