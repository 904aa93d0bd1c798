internal import HL7

/// What a message does to an order's state. It follows from the order as it is, and changes nothing.
struct OrderDecision {
  /// For an order that only a scanner has completed. The message works as if it had come first.
  enum Scanner {
    case unchanged
    /// The message completes the order too.
    case confirmed
    /// The order stays completed, and remembers the message's state.
    case noted(OrderState)
    /// The message cancels the order. Messages had given it this state.
    case undone(OrderState)
  }

  /// A completed order is cancelled only once it has no report.
  enum Cancellation {
    case none
    /// OBR-25 `X` withdraws the report too.
    case result
    /// Any other cancellation waits until the report is withdrawn.
    case order
  }

  enum Step {
    case stay
    /// The order is past this state.
    case late(OrderState)
    /// Images have begun the order. It remembers the message's state.
    case behindImages(OrderState)
    case move(from: OrderState, to: OrderState)
  }

  private(set) var scanner = Scanner.unchanged
  private(set) var cancellation = Cancellation.none
  private(set) var step = Step.stay
  /// The message has an earlier state, although its time is not earlier. So its details are old too.
  private(set) var isStale = false

  private let order: Order
  private let request: OrderRequest
  /// The message's time, less that of its sender's last message about the state.
  private let laterByMs: Int

  /// - Throws: a fault if the request contradicts the order.
  init(_ request: OrderRequest, for order: Order, hasReport: Bool, by stamp: Stamp) throws {
    self.order = order
    self.request = request
    let ownMs = order.timeMs(of: \.orderStatus, by: stamp.sender)
    let onlyOthersHaveSpoken = ownMs == 0 && order.timeMs(of: \.orderStatus) > 0
    // Another sender's message counts as the later one, unless it places the order.
    laterByMs = onlyOthersHaveSpoken && request.state == .pending ? 0 : stamp.ms - ownMs

    var wanted = request.state
    scanner = decideScanner(&wanted)
    cancellation = decideCancellation(&wanted, hasReport: hasReport)
    try decideStep(to: wanted ?? (order.text(\.orderStatus) == nil ? .pending : nil))
  }

  private var undoneState: OrderState? { if case .undone(let state) = scanner { state } else { nil } }

  /// Takes the wanted state away if the scanner's completion stays.
  private func decideScanner(_ wanted: inout OrderState?) -> Scanner {
    guard let before = order.statusBeforeScanner else { return .unchanged }
    if request.hasReport || wanted == .completed || order.orderStatus != .completed { return .confirmed }
    guard let state = wanted, before.step(to: state, laterByMs: laterByMs) == .allowed else { return .unchanged }
    if state == .cancelled { return .undone(before) }
    wanted = nil
    return .noted(state)
  }

  /// Takes the wanted state away if only the report can tell what becomes of the order.
  private func decideCancellation(_ wanted: inout OrderState?, hasReport: Bool) -> Cancellation {
    guard !request.isAppointment, laterByMs >= 0 else { return .none }
    let isCompleted = order.orderStatus == .completed && undoneState == nil
    if wanted == .cancelled, request.cancelsResult {
      if isCompleted { wanted = nil }
      return .result
    }
    if wanted == .cancelled, isCompleted, hasReport {
      wanted = nil
      return .order
    }
    guard request.hasReport else { return .none }
    if order.resultCancelledAt != nil, order.completedAt != nil { wanted = nil }
    return request.cancelsOrder ? .order : .none
  }

  private mutating func decideStep(to wanted: OrderState?) throws {
    guard let wanted else { return }
    let present = undoneState ?? order.stateBeforeImages ?? order.orderStatus ?? .pending
    switch present.step(to: wanted, laterByMs: laterByMs) {
    case .illegal:
      throw request.field.fault(.application, "a \(present.rawValue) order cannot become \(wanted.rawValue)")
    case .late:
      step = .late(wanted)
      // A change of details often repeats the last status that its sender knows.
      isStale = request.role != .change && laterByMs >= 0
    case .allowed where order.stateBeforeImages != nil && wanted.isBeforeStart: step = .behindImages(wanted)
    case .allowed: step = .move(from: present, to: wanted)
    }
  }

  /// How much the message's details count.
  var weight: Stamp.Weight {
    switch request.role {
    case .result: .copy
    // The first message that places an order may arrive last.
    case .placing: isStale && order.placedCode != nil ? .copy : .opening
    case .change: .correction
    case .status: isStale ? .copy : .statement
    }
  }
}
