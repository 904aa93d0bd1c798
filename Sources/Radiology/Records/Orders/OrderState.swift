/// The states of an order. The raw values are stored.
///
/// An order goes forward only, and may skip states. It can be cancelled until it is completed.
package enum OrderState: String, CaseIterable, SingleContent, Sendable {
  case pending = "PENDING"
  case scheduled = "SCHEDULED"
  case inProgress = "IN_PROGRESS"
  case completed = "COMPLETED"
  case cancelled = "CANCELLED"

  enum Step {
    case allowed
    /// The order is past that state. The message is accepted and the state stays.
    case late
    /// The message contradicts the order. Somebody must look at it.
    case illegal
  }

  /// - Parameter laterByMs: the message's time, less that of the message that set this state.
  func step(to wanted: OrderState, laterByMs: Int) -> Step {
    switch (self, wanted) {
    case (.completed, .cancelled), (.cancelled, .inProgress), (.cancelled, .completed): laterByMs < 0 ? .late : .illegal
    case (.cancelled, .pending), (.cancelled, .scheduled): laterByMs <= 0 ? .late : .illegal
    case (.inProgress, .cancelled): laterByMs < 0 ? .late : .allowed
    default: Self.allCases.prefix { $0 != self }.contains(wanted) ? .late : .allowed
    }
  }

  var isBeforeStart: Bool { self == .pending || self == .scheduled }

  /// The attribute that says when the order reached this state.
  var timeAttribute: Order.TextField? {
    switch self {
    case .pending, .scheduled: nil
    case .inProgress: \.startedAt
    case .completed: \.completedAt
    case .cancelled: \.cancelledAt
    }
  }
}
