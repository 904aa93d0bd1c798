/// Why a record became a dead letter, without values of its item.
package struct DeadLetterReason: Hashable, Sendable {
  /// The mapped table that it was for, or the audit table.
  package var table: String?
  package var reason: String

  package init(table: String?, reason: String) {
    self.table = table
    self.reason = reason
  }
}

/// What became of a batch.
package struct ApplyOutcome: Equatable, Sendable {
  package var records = 0
  /// Older than what the mirror has, or overtaken within the batch.
  package var stale = 0
  package var mirrored = 0
  package var deleted = 0
  /// Rows written and deleted, by mapped table.
  package var rows: [Int]
  package var parked = 0
  package var unparked = 0
  package var audited = 0
  /// Status changes that the audit table refused.
  package var unaudited: Int = 0
  package var letters = 0
  /// How many letters and refused audit rows there are for each reason.
  package var refusals: [DeadLetterReason: Int] = [:]
  /// Transactions that were begun again.
  package var retries = 0

  package init(tables: Int) { rows = Array(repeating: 0, count: tables) }

  package static func += (left: inout ApplyOutcome, right: ApplyOutcome) {
    left.records += right.records
    left.stale += right.stale
    left.mirrored += right.mirrored
    left.deleted += right.deleted
    for index in left.rows.indices { left.rows[index] += right.rows[index] }
    left.parked += right.parked
    left.unparked += right.unparked
    left.audited += right.audited
    left.unaudited += right.unaudited
    left.letters += right.letters
    left.refusals.merge(right.refusals, uniquingKeysWith: +)
    left.retries += right.retries
  }
}
