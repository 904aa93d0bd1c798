package import PostgreSQL

/// How a transaction goes about a batch. The first one assumes the usual case; later ones know what failed.
package struct BatchAttempt: Sendable {
  /// How far a batch that PostgreSQL refuses is cut back, until it goes in.
  package enum Mode: CaseIterable, Comparable, Sendable {
    case whole
    /// Parked rows stay where they are: one of them may be what is refused.
    case withoutWaiting
    /// No rows: they become a dead letter.
    case withoutRows
    /// Nor a row of the audit. The log and a metric tell of that.
    case withoutAudit
    /// Nothing but the dead letter.
    case lettersOnly
  }

  package let mode: Mode
  /// Why it is no longer tried as a whole.
  package let refusal: PostgresError?
  /// Whether it looks who else has the rows that its items are new to.
  package var asksForHolders: Bool = false
  /// Whether new items go in without `ON CONFLICT`, which searches the index a second time.
  package var insertsPlainly: Bool
  package var patience: LockPatience = .full

  package init(mode: Mode = .whole, refusal: PostgresError? = nil) {
    self.mode = mode
    self.refusal = refusal
    insertsPlainly = mode == .whole
  }
}
