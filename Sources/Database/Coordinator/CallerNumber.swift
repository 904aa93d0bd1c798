import Messages

/// The number of a change, chosen by its caller instead of the coordinator (``Call/numbered(_:as:)``).
///
/// A caller that moves between coordinators keeps its origin, and continues with higher numbers. Once a shard has logged such a
/// change, it refuses those with lower numbers that are still under way.
public struct CallerNumber: Equatable, Sendable {
  let origin: UInt64
  let sequence: UInt64
  /// Nobody waits for a change of the origin below this number.
  let answeredBelow: UInt64

  public init(origin: UInt64, sequence: UInt64, answeredBelow: UInt64) {
    self.origin = origin
    self.sequence = sequence
    self.answeredBelow = answeredBelow
  }

  func stamp(atMs issuedAtMs: UInt64) -> OperationStamp {
    OperationStamp(origin: origin, sequence: sequence, answeredBelow: answeredBelow, issuedAtMs: issuedAtMs)
  }
}
