internal import HL7

/// Cancels a completed order once it has no report, and brings it back with a later one (``OrderDecision/Cancellation``).
struct ResultCancellation {
  let order: Order
  let request: OrderRequest
  let change: ChartChange

  private var time: HL7Time { change.time }
  private var stamp: Stamp { change.stamp(.statement) }

  /// Call it once the message's own version is in the report.
  func settle() async throws {
    guard order.resultCancelledAt ?? order.cancellationAskedAt != nil else { return }
    let report = try await change.set.report(of: order)
    let isLate = order.isLate(stamp, for: \.resultCancelledAt) || order.isLate(stamp, for: \.cancellationAskedAt)
    if request.hasReport, !request.cancelsOrder, report.hasText, !isLate { return reinstate() }
    if report.hasText, order.resultCancelledAt != nil {
      try await change.withdraw(report, asOf: HL7Time(ms: order.timeMs(of: \.resultCancelledAt)))
    }
    guard order.orderStatus == .completed else { return }
    if report.hasText {
      return change.warn("\(request.field.place): the order has a report; to withdraw it, send OBR-25 X or MDM T11")
    }
    order.set(\.resultCancelledAt, order.resultCancelledAt ?? time.iso, by: stamp)
    order.cancelledAt = time.iso
    change.setStatus(\.orderStatus, of: order, to: .cancelled, at: time)
    try await change.bill(of: order).creditAll()
  }

  private func reinstate() {
    order.set(\.cancellationAskedAt, "", by: stamp)
    order.set(\.resultCancelledAt, "", by: stamp)
    order.cancelledAt = nil
    change.setStatus(\.orderStatus, of: order, to: .completed, at: time)
  }
}
