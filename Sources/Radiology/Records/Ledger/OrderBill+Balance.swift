internal import HL7
internal import Items

/// What follows from all of an order's entries together.
extension OrderBill {
  /// What is charged after credits and adjustments, and what DFT messages say is paid. Payments by SQL are not seen here.
  private func totalCents() async throws -> (charged: Int, paid: Int) {
    let all = try await entries()
    let charged = all.compactMap { $0.chargeAmount.flatMap(Money.init)?.cents }
    let paid = all.filter { $0.entryKind == .payment }.compactMap { $0.paidAmount?.cents }
    return (charged.reduce(0, +), paid.reduce(0, +))
  }

  func reviewBalance() async throws {
    try await reviewCancellation()
    let before = order.asRead
    let isChanged = order.billChanges != before?.billChanges || order.orderStatus != before?.orderStatus
    // Gantry's own entries alone give no cause.
    guard !order.postings.isEmpty, isChanged || order.postings != before?.postings else { return }
    try await reviewTwins()
    try await reviewCredits()
    let (charged, paid) = try await totalCents()
    // A patient may pay before the examination.
    let isOverpaid = paid > charged && order.orderStatus?.isOpen != true
    try await doubts.keep(.overpaid, while: isOverpaid, detail: Money(cents: paid - charged)?.description)
    try await markAsPaidIfCovered()
    let all = try await entries()
    let refund = all.last { $0.entryKind == .payment && $0.paidAmount?.cents ?? 0 < 0 }
    let isMarked = all.contains { $0.entryKind == nil && $0.paymentStatus == PaymentStatus.paid }
    try await doubts.keep(.refunded, while: refund != nil && isMarked && paid < charged, cause: refund?.id)
  }

  private func reviewCredits() async throws {
    let open = try await openEntries().filter { $0.entryKind == nil }
    let stray = open.first { entry in
      let amounts = open.filter { $0.procedureCode == entry.procedureCode }.compactMap(\.chargeAmount)
      return entry.chargeAmount?.isNegative == true && amounts.compactMap { Money($0)?.cents }.reduce(0, +) < 0
    }
    let credit = stray.map { copy(of: $0).summary }
    try await doubts.keep(.creditWithoutCharge, while: stray != nil, detail: credit, cause: stray?.id)
  }

  /// Contrast may have been given although the examination was broken off. So only a person can credit such charges.
  private func reviewCancellation() async throws {
    let isCancelled = order.orderStatus == .cancelled
    let isJustCancelled = isCancelled && order.asRead.map { $0.orderStatus != .cancelled } == true
    guard (isJustCancelled && order.billChanges > 0) || order.doubtKinds.contains(.billOfCancelledOrder) else { return }
    let isBilled = try await totalCents().charged > 0
    try await doubts.keep(.billOfCancelledOrder, while: isCancelled && isBilled)
  }

  /// Queries of revenue count only the entries with this status. Credits get it too, so that the sum is right.
  private func markAsPaidIfCovered() async throws {
    let (charged, paid) = try await totalCents()
    let all = try await entries()
    guard paid >= charged, all.contains(where: { $0.entryKind == .payment }) else { return }
    for entry in all
    where entry.entryKind == nil && [PaymentStatus.pending, PaymentStatus.submitted].contains(entry.paymentStatus) {
      Charge(try await set.item(entry.key)).paymentStatus = PaymentStatus.paid
    }
  }

  /// For an order that moves to another patient. Its entries stay, credited, because they may have been paid.
  ///
  /// SQL joins an entry to its patient through its order. So they get a closed copy of the order in this chart.
  func leaveBehind(with patient: Patient) async throws {
    try await creditAll()
    let entries = try await entries()
    guard !entries.isEmpty else { return }
    try await markAsPaidIfCovered()
    let paid = try await totalCents().paid
    let id = "o-\(RecordKey.digest(["closed", order.id, order.patientID]))"
    let closed = try await set.entity(Order.self, id, of: order.patientID, at: time)
    closed.item.copy([Order.schema.procedureCode, Order.schema.scheduledDatetime], from: order.item)
    closed.orderId = id
    closed.closedCopyOf = order.id
    closed.orderStatus = .cancelled
    closed.procedureDescription = "Moved to another patient"
    closed.require(\.orderingPhysician, \.procedureCode)
    for entry in entries { Charge(try await set.item(entry.key)).orderId = id }
    guard paid > 0, let amount = Money(cents: paid) else { return }
    let detail = "\(amount) for \(order.accessionNumber ?? order.id), which has moved to another patient"
    try await set.doubts(of: patient).raise(.overpaid, detail: detail)
  }
}
