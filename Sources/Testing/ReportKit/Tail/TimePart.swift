/// What an operation can spend time on. The raw values are in reports, and in the header of a Gantry cluster.
package enum TailCause: String, CaseIterable, Sendable {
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
package struct TimePart: Hashable, Sendable {
  package let cause: TailCause
  /// A process, or the type of an error. Empty if there is none.
  let place: String

  package init(_ cause: TailCause, at place: String = "") {
    self.cause = cause
    self.place = place
  }

  /// What the time after a failed attempt is spent on.
  ///
  /// - Parameter reasons: of a cancelled transaction, the code for each of its items.
  package init(afterError type: String, reasons: [String] = [], throttlingReason: String? = nil) {
    if ([type] + reasons).contains(where: Self.throttlingCodes.contains) {
      self.init(.throttling, at: throttlingReason ?? type)
    } else if ItemRefusals(error: type, reasons: reasons)?.contains(.conflict) == true {
      self.init(.locks)
    } else {
      self.init(.retries, at: type)
    }
  }

  /// Stands for the error of a batch that came back with some of its items.
  package static let unprocessedCode = "unprocessed"
  /// Of errors, and of the items in a transaction or batch.
  package static let throttlingCodes: Set = [
    "ThrottlingException", "ProvisionedThroughputExceededException", "RequestLimitExceeded", "ThrottlingError",
    "ProvisionedThroughputExceeded", unprocessedCode,
  ]
}
