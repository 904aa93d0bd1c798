internal import HL7

/// Carries an ``OrderDecision`` out, and dates the new state.
struct OrderCourse {
  let order: Order
  let fields: OrderFields
  let request: OrderRequest
  let change: ChartChange

  private var time: HL7Time { change.time }
  private var stamp: Stamp { change.stamp(.statement) }

  func follow(_ decision: OrderDecision) async throws {
    switch decision.scanner {
    case .unchanged: break
    case .confirmed: order.statusBeforeScanner = nil
    case .noted(let state):
      order.statusBeforeScanner = state
      order.force(\.orderStatus, to: .completed, by: stamp)
    case .undone:
      try await StepChange(order: order, set: change.set, time: time).takeBackCompletion()
      change.warn("\(request.field.place): a scanner had completed the order; its charge from OBR-23 is credited")
    }

    switch decision.cancellation {
    case .none: break
    case .result: order.set(\.resultCancelledAt, order.resultCancelledAt ?? time.iso, by: stamp)
    case .order: order.set(\.cancellationAskedAt, time.iso, by: stamp)
    }

    switch decision.step {
    case .stay: break
    case .late(let state):
      change.warn("\(request.field.place): the message is late; the order stays \(order.text(\.orderStatus) ?? "")")
      if state == .pending { order.createdAt = min(order.createdAt ?? time.iso, time.iso) }
    case .behindImages(let state):
      order.stateBeforeImages = state
      order.force(\.orderStatus, to: .inProgress, by: stamp)
    case .move(let present, let wanted): try move(from: present, to: wanted)
    }
  }

  private func move(from present: OrderState, to wanted: OrderState) throws {
    let arrival = order.takeStartByImages()
    // Many senders leave the time of the order's first message in ORC-9.
    let stated = try change.moment(fields.control[9]) ?? time
    var moment = stated.iso > order.statusAt ?? "" ? stated : time
    if wanted == .completed, present != wanted {
      order.serviceDate = moment.day(in: change.rules.siteZone ?? change.zone)
      // In an order, OBR-7 alone is often the time that was asked for.
      if request.hasReport || order.isNew || !fields.request[8].isEmpty { moment = try dateExamination() ?? moment }
    }
    if present != wanted, let attribute = wanted.timeAttribute { order[attribute] = moment.iso }
    change.setStatus(\.orderStatus, of: order, to: wanted, at: moment)
    if let arrival, arrival <= moment.iso || wanted == .cancelled { order.startedAt = order.startedAt ?? arrival }
  }

  /// Returns the examination's end, if the message tells it.
  private func dateExamination() throws -> HL7Time? {
    let first = fields.examined.or(fields.request[8])
    let last = fields.request[8].or(fields.examined)
    guard let start = try change.moment(first), let end = try change.moment(last) else { return nil }
    guard end.ms <= time.ms + RecordLimits.futureMsMax else {
      change.warn("\(last.place): the time is after the message; the message's time counts")
      return nil
    }
    order.serviceDate = try change.day(first)
    order.completedDate = try change.bareDay(last)
    if start.ms < end.ms { order.startedAt = order.startedAt ?? start.iso }
    return end
  }
}
