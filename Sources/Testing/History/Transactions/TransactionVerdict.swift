/// Proof that no serial order explains a history.
public struct TransactionAnomaly: Error, Sendable, Equatable, CustomStringConvertible {
  public enum Kind: String, Sendable {
    case abortedRead = "read of an aborted write"
    case unwrittenRead = "read of something that nobody wrote"
    case lost = "lost write"
    case halfApplied = "half of a transaction"
    case appliedTwice = "transaction applied twice"
    case cycle = "cycle of dependencies"
    case realTime = "order against real time"
  }

  public var kind: Kind
  /// A few sentences. `T7` is the transaction with the id 7.
  public var witness: [String]

  init(_ kind: Kind, _ witness: [String]) {
    self.kind = kind
    self.witness = witness
  }

  public var description: String { ([kind.rawValue + ":"] + witness).joined(separator: "\n  ") }
}

/// What ``SerializabilityChecker`` found.
public struct TransactionVerdict: Sendable, Equatable, CustomStringConvertible {
  public enum Judgement: Sendable, Equatable {
    case serializable
    case violation(TransactionAnomaly)
    /// Nothing is wrong, but the history shows too little to prove anything.
    case tooLittle(reason: String)
  }

  public var judgement: Judgement
  public var committed: Int = 0
  public var aborted: Int = 0
  public var unknown: Int = 0
  /// The writes of all transactions that are known to have taken effect.
  public var writes: Int = 0
  /// Those of `writes` whose place among the writes of their item is known.
  public var orderedWrites: Int = 0

  public var description: String {
    let counts: String = "\(committed) committed, \(aborted) aborted, \(unknown) of unknown outcome"
    return switch judgement {
    case .serializable: "serialisable: \(counts); the order of \(orderedWrites) of \(writes) writes is known"
    case .violation(let anomaly): "NOT serialisable (\(counts)): \(anomaly)"
    case .tooLittle(let reason): "too little to judge (\(counts)): \(reason)"
    }
  }
}
