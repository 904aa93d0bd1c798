internal import HL7

/// Opens and closes the doubts about what a message has made of an order. The bill and the report have their own.
struct OrderReview {
  /// A wrong value in one of these may harm the patient, or keep the order from its scanner.
  private static var watched: [Order.TextField] {
    [
      \.procedureCode, \.procedureDescription, \.laterality, \.ambulatoryStatus, \.clinicalIndication, \.priority,
      \.modality, \.scheduledDatetime, \.heldAt,
    ]
  }

  let order: Order
  /// The order without the message's state and details.
  let before: Order
  let change: ChartChange

  private var doubts: DoubtHolder<OrderSchema> { change.set.doubts(of: order) }
  private var isOpen: Bool { order.orderStatus?.isOpen == true }

  func review(_ details: OrderDetails, of request: OrderRequest, weight: Stamp.Weight) async throws {
    try await reviewDisputes(details, isChange: request.role == .change || request.hasReport)
    try await reviewSide()
    let isLate = order.isLate(change.stamp(.statement), for: \.charge)
    if request.role == .result, !isLate, let price = details.priceLeftOut(of: order) {
      try await doubts.raise(.billedOtherwise, detail: "\(order.procedureCode ?? "") \(price)")
    }
    if isOpen, weight != .copy {
      if details.priority != nil { try await doubts.close(.unknownPriority) }
      if details.hasUnknownPriority { try await doubts.raise(.unknownPriority) }
      let isUnknown = !OrderModality.isKnown(order.modality ?? "")
      try await doubts.keep(.unknownModality, while: isUnknown, detail: order.modality)
      if isUnknown, order.modality != before.modality {
        change.warn("OBR-24: the modality is unknown; only a device that asks for this code gets the order")
      }
    } else if !isOpen {
      for kind in [DoubtKind.unknownPriority, .unknownModality, .alreadyScanned] { try await doubts.close(kind) }
    }
    try await ContrastAllergy(of: change.set.patient(order.patientID), in: change.set).review(order)
  }

  /// Between senders the message that arrives later counts. That is no proof if its clock or its content says otherwise.
  private func reviewDisputes(_ details: OrderDetails, isChange: Bool) async throws {
    let stamp = change.stamp(.statement)
    var disputed = Self.watched.filter {
      order.wasOverruledAgainstClocks(in: $0, by: stamp) && !before.isFromOpening($0)
    }
    // An indication from OBR-13 follows the alerts, which only add up.
    if order.clinicalIndication == order.medicalAlerts { disputed.removeAll { $0 == \.clinicalIndication } }
    let mayBeStale = !isChange || repeatsItself(details, stamp.sender)
    if mayBeStale, disputed.isEmpty, undoesAnotherSender(stamp.sender) {
      disputed = [\.procedureDescription, \.laterality]
    }
    disputed += AlertList.fields.filter {
      before.isShared($0, with: stamp.sender) && !AlertList(order[$0]).missing(of: AlertList(before[$0])).isEmpty
    }
    var changes = disputed.filter { before[$0] != order[$0] }.map {
      Self.describe(Order.name($0), before[$0], order[$0])
    }
    if undoesCourse, order.wasOverruledAgainstClocks(in: \.orderStatus, by: stamp) {
      changes.append(Self.describe(Order.name(\.orderStatus), before.text(\.orderStatus), order.text(\.orderStatus)))
    }
    guard !changes.isEmpty || !disputed.isEmpty else { return }
    try await doubts.raise(.disputedOrder, detail: changes.joined(separator: "; "), cause: change.envelope.id)
  }

  /// A change of something else repeats the procedure as its sender has it.
  private func repeatsItself(_ details: OrderDetails, _ sender: String) -> Bool {
    before.namedProcedures.contains { $0.sender == sender && $0.digest == details.procedureDigest }
  }

  /// A status message repeats the details that its sender knows. Those may be from before another sender's change.
  private func undoesAnotherSender(_ sender: String) -> Bool {
    func isOthers(_ field: Order.TextField) -> Bool { before.mayBeFromAnother(field, than: sender) }
    let hasOtherSide = before.laterality != nil && before.laterality != order.laterality
    let namesOtherSide = ProcedureName(order).namesOtherSide(than: ProcedureName(before))
    let isBack = order.procedureCode == order.placedCode && before.procedureCode != order.procedureCode
    let undoesChange = isBack && !before.isFromOpening(\.procedureCode)
    let undoesSide = hasOtherSide && isOthers(\.laterality)
    let undoesProcedure = (namesOtherSide || undoesChange) && isOthers(\.procedureCode)
    return undoesSide || undoesProcedure
  }

  /// Other steps follow each other by their states.
  private var undoesCourse: Bool {
    before.orderStatus?.isBeforeStart == false && [before.orderStatus, order.orderStatus].contains(.cancelled)
  }

  private func reviewSide() async throws {
    let isCancelled = order.orderStatus == .cancelled
    let namesSeveral = OrderSide.namesSeveral(order.laterality, beside: order.procedureDescription)
    let detail = [order.procedureDescription, order.laterality].compactMap(\.self).joined(separator: "; ")
    try await doubts.keep(.severalSides, while: namesSeveral && !isCancelled, detail: detail)
    if namesSeveral, order.laterality != before.laterality {
      change.warn("OBR-46: the order names several sides; the worklist shows them all")
    }
    if order.laterality != nil || ProcedureName(order).namesSide || isCancelled {
      try await doubts.close(.lostSide)
    } else if let side = before.laterality, before.procedureCode != order.procedureCode {
      change.warn("OBR-46: the new procedure has no side; send it again if it still holds")
      try await doubts.raise(.lostSide, detail: side)
    }
  }

  static func describe(_ name: String, _ former: String?, _ present: String?) -> String {
    "\(name) was \(former ?? "empty"), is \(present ?? "empty")"
  }
}
