/// What an operation can spend time on. The raw values are in reports, and in the header of a Gantry cluster.
enum TailCause: String, CaseIterable, Sendable {
  case generator
  /// Waiting for a connection or a key that earlier operations hold. Their cause is the real one.
  case backlog
  case network, queue, disk, followers, leader, locks, throttling, retries
  /// Of an error rule, or of `slowCallShare`.
  case delay
  /// All that a service does which tells nothing of its time.
  case service
}

/// A cause, and where it applies.
struct TimePart: Hashable, Sendable {
  let cause: TailCause
  /// A process, or the type of an error. Empty if there is none.
  let place: String

  init(_ cause: TailCause, at place: String = "") {
    self.cause = cause
    self.place = place
  }

  /// What the time after a failed attempt is spent on.
  init(after failure: WireFailure) {
    if failure.isThrottling {
      self.init(.throttling, at: failure.throttlingReason ?? failure.type)
    } else if ItemRefusals(failure)?.contains(.conflict) == true {
      self.init(.locks)
    } else {
      self.init(.retries, at: failure.type)
    }
  }
}

extension WireFailure {
  /// Of errors, and of the items in a transaction or batch.
  static let throttlingCodes: Set = [
    "ThrottlingException", "ProvisionedThroughputExceededException", "RequestLimitExceeded", "ThrottlingError",
    "ProvisionedThroughputExceeded", unprocessed.type,
  ]

  /// A batch that came back with some of its items.
  static let unprocessed = WireFailure("unprocessed", effect: .none, isTransient: false)

  var isThrottling: Bool { ([type] + reasons).contains(where: Self.throttlingCodes.contains) }
}
