/// What the checker says of a history.
public struct Verdict: Sendable {
  public enum Judgement: Sendable, Equatable {
    /// There is an order of the operations that explains every answer.
    case linearizable
    /// There is none. Only the first key at fault is told.
    case violation(key: String, evidence: String)
    /// The search for one key was given up within its budget: a failure, as nothing was proven.
    case exhausted(key: String)
  }

  public var judgement: Judgement
  /// Operations with an effect or an answer.
  public var operations: Int
  /// Those of them whose outcome is unknown.
  public var unknown: Int
  /// Those that were answered with what the item held, or with whether a condition was true. Without one every history is
  /// linearizable.
  public var telling = 0
  /// How often the model was asked.
  public var steps: Int

  public var isLinearizable: Bool { judgement == .linearizable }

  /// Whether the history could have shown a fault, and has none.
  public var isProof: Bool { isLinearizable && telling > 0 }
}

extension Verdict: CustomStringConvertible {
  public var description: String {
    let history = "\(operations) operations, \(unknown) of unknown outcome; \(steps) steps"
    return switch judgement {
    case .linearizable where telling == 0:
      "too little to judge: no answer tells what an item held, in \(history)"
    case .linearizable: "linearizable: \(history)"
    case .violation(let key, let evidence): "not linearizable at key '\(key)': \(history)\n\(evidence)"
    case .exhausted(let key): "no verdict for key '\(key)' within the budget: \(history)"
    }
  }
}
