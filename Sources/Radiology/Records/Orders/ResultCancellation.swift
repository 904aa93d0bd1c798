internal import HL7

/// Cancels an order that is completed.
///
/// OBR-25 `X` withdraws its report too. Any other cancellation only flags a report, and takes effect once that is withdrawn.
/// The times of the messages decide, so the order of their arrival does not matter.
struct ResultCancellation {
  let order: Order
  let fields: OrderFields
  let change: ChartChange

  private var time: HL7Time { change.time }

  /// Takes the request's state over if only ``settle(after:)`` can tell what becomes of the order.
  func note(_ request: inout OrderRequest) async throws {
    guard change.type != "SIU", time.ms >= order.timeMs(of: \.orderStatus) else { return }
    let isCompleted = order.orderStatus == .completed
    if request.state == .cancelled, fields.request[25].text == "X" {
      order.set(\.resultCancelledAt, order.resultCancelledAt ?? time.iso, asOf: time.ms)
      if isCompleted { request.state = nil }
    } else if request.state == .cancelled, isCompleted, try await change.set.report(of: order).exists {
      order.set(\.cancellationAskedAt, time.iso, asOf: time.ms)
      request.state = nil
    } else if request.hasReport, order.resultCancelledAt != nil, order.completedAt != nil {
      request.state = nil
    }
    if request.hasReport, fields.cancelsOrder { order.set(\.cancellationAskedAt, time.iso, asOf: time.ms) }
  }

  /// Call it once the message's own version is in the report.
  func settle(after request: OrderRequest) async throws {
    guard order.resultCancelledAt ?? order.cancellationAskedAt != nil else { return }
    let report = try await change.set.report(of: order)
    let cancelledMs = max(order.timeMs(of: \.resultCancelledAt), order.timeMs(of: \.cancellationAskedAt))
    if request.hasReport, !fields.cancelsOrder, report.hasText, time.ms >= cancelledMs { return reinstate() }
    if report.hasText, order.resultCancelledAt != nil {
      try await change.withdraw(report, asOf: HL7Time(ms: order.timeMs(of: \.resultCancelledAt)))
    }
    guard order.orderStatus == .completed else { return }
    if report.hasText {
      return change.warn("\(request.field.place): the order has a report; to withdraw it, send OBR-25 X or MDM T11")
    }
    order.set(\.resultCancelledAt, order.resultCancelledAt ?? time.iso, asOf: time.ms)
    order.cancelledAt = time.iso
    change.setStatus(\.orderStatus, of: order, to: .cancelled, at: time)
    try await change.bill(of: order).creditAll()
  }

  private func reinstate() {
    order.set(\.cancellationAskedAt, "", asOf: time.ms)
    order.set(\.resultCancelledAt, "", asOf: time.ms)
    order.cancelledAt = nil
    change.setStatus(\.orderStatus, of: order, to: .completed, at: time)
  }
}
