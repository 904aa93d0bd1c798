internal import PostgreSQL
internal import Streams

/// How far a shard is applied.
///
/// The row in PostgreSQL is the truth, and what a reader remembers only a belief: a standby that was promoted may lack
/// transactions that its primary had confirmed. So whatever goes on from a checkpoint says which one, and changes nothing
/// where the database has another.
struct Checkpoint: Hashable, Comparable, Sendable {
  /// The last record that was applied. Before the first, the shard's origin or nil.
  var position: SequenceNumber?

  static func < (left: Checkpoint, right: Checkpoint) -> Bool {
    guard let other = right.position else { return false }
    return left.position.map { $0 < other } ?? true
  }

  /// To be added to a statement's conditions. Nil asks for nothing.
  static func condition(_ checkpoint: Checkpoint?, _ parameter: String) -> String {
    checkpoint == nil ? "" : " AND position IS NOT DISTINCT FROM \(parameter)::numeric"
  }

  static func parameters(_ checkpoint: Checkpoint?) -> [Parameter] {
    checkpoint.map { [.optional($0.position?.description)] } ?? []
  }
}
