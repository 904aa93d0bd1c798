/// One transaction as its client saw it, with all its repeats. A plain write is a transaction of one item.
///
/// Each write stores its transaction's id in the item and raises the item's counter by one. Counters start at 0.
public struct RecordedTransaction: Sendable, Equatable {
  public enum Outcome: String, Sendable {
    case committed
    /// It certainly had no effect, in any of its attempts.
    case aborted
    /// It may take effect at any time after its invocation, or never.
    case unknown
  }

  /// What a read returned or a condition demanded, before the transaction's own writes.
  public struct Read: Sendable, Equatable {
    public var key: String
    public var counter: Int64
    /// The ids of the item's last writers, newest first. At least one, unless the counter is 0.
    public var writers: [UInt64]

    public init(key: String, counter: Int64, writers: [UInt64]) {
      self.key = key
      self.counter = counter
      self.writers = writers
    }
  }

  public struct Write: Sendable, Equatable {
    public var key: String
    /// The counter after the write, if a condition or the answer tells it.
    public var counter: Int64?

    public init(key: String, counter: Int64? = nil) {
      self.key = key
      self.counter = counter
    }
  }

  /// Unique in the history.
  public var id: UInt64
  /// Nanoseconds on a clock that all clients share.
  public var invoked: Int64
  /// Ignored unless the transaction committed.
  public var returned: Int64
  public var outcome: Outcome
  /// They count only if the transaction took effect.
  public var reads: [Read]
  /// At most one for each key.
  public var writes: [Write]

  public init(id: UInt64, invoked: Int64, returned: Int64, outcome: Outcome, reads: [Read] = [], writes: [Write] = []) {
    self.id = id
    self.invoked = invoked
    self.returned = returned
    self.outcome = outcome
    self.reads = reads
    self.writes = writes
  }

  /// Why no client can have recorded this.
  var fault: String? {
    if outcome == .committed && returned < invoked { return "it returns before it is invoked" }
    if Set(writes.map(\.key)).count < writes.count { return "it writes an item twice" }
    if reads.contains(where: { !(0..<Int64.max).contains($0.counter) }) { return "a read's counter is out of range" }
    if writes.contains(where: { !(1..<Int64.max).contains($0.counter ?? 1) }) {
      return "a write's counter is out of range"
    }
    return nil
  }
}
