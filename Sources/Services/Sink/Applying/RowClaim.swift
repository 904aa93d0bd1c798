internal import Dates
internal import Digests

/// An item that maps to a row, as it was at its last change.
struct RowClaim: Sendable {
  /// Where the transaction has it from.
  enum Origin: Sendable {
    case batch
    /// It had the row until now.
    case holder
    /// It waits in `gantry_rivals`.
    case rival
  }

  /// The item's id.
  var item: [UInt8]
  /// Nil where only a load has shown the item: then it was written before everything that the stream has told.
  var writtenAt: Timestamp?
  var row: MappedRow
  var origin = Origin.batch

  var name: RowName { RowName(table: row.table, key: row.key) }
}

/// The order of items that map to one row. The last one has it. Streams give times in whole seconds, so that two may be
/// equal; then the items' ids decide, and every order of events ends in the same way.
struct ClaimOrder: Comparable {
  /// An item whose last change was refused gives way to every other: its row is one that it was earlier.
  var isRefused = false
  var writtenAt: Timestamp?
  var item: [UInt8]

  static func < (left: ClaimOrder, right: ClaimOrder) -> Bool {
    if left.isRefused != right.isRefused { return left.isRefused }
    if left.writtenAt != right.writtenAt {
      return left.writtenAt.map { time in right.writtenAt.map { time < $0 } ?? false } ?? true
    }
    return left.item.lexicographicallyPrecedes(right.item)
  }
}

/// Finds for each row the one item that it shows.
struct RowContest: Sendable {
  private(set) var winners: [RowName: RowClaim] = [:]
  private(set) var losers: [RowClaim] = []

  mutating func enter(_ claim: RowClaim) {
    guard let other = winners[claim.name] else {
      winners[claim.name] = claim
      return
    }
    let isNewer = other.order < claim.order
    winners[claim.name] = isNewer ? claim : other
    losers.append(isNewer ? other : claim)
  }

  /// An item that takes no part has the row and keeps it.
  mutating func yield(_ name: RowName) {
    if let claim = winners.removeValue(forKey: name) { losers.append(claim) }
  }
}

extension RowClaim {
  var order: ClaimOrder { ClaimOrder(writtenAt: writtenAt, item: item) }
}

/// How `gantry_mirror` and `gantry_rivals` find the items of a row: by a digest of its table and key, since a key may be
/// too long for an index.
package enum RowDigest {
  private static let separator: UInt8 = 1

  package static func of(_ table: String, _ key: [UInt8]) -> [UInt8] {
    SHA256.hash(Array(table.utf8) + [separator] + key)
  }

  /// The same in SQL. `decode` turns a text into its bytes, as no immutable function does more plainly.
  package static func sql(_ table: String, _ key: String) -> String {
    #"sha256(decode(replace(\#(table) || E'\x01' || \#(key), '\', '\\'), 'escape'))"#
  }

  /// In SQL: whether `item` of `gantry_mirror` has the row that `target_table` and `target_key` of `row` name.
  package static func owns(_ item: String, _ row: String) -> String {
    let held: String = sql("\(item).mapped_table", "\(item).mapped_key")
    return "\(item).mapped_key IS NOT NULL AND \(held) = \(sql("\(row).target_table", "\(row).target_key"))"
  }

  /// How many rows of a DynamoDB table's items wait for their parents. `name` is an expression for that table's name.
  package static func parkedCount(ofTable name: String) -> String {
    """
    (SELECT count(*) FROM gantry_parked p JOIN gantry_mirror i ON \(owns("i", "p"))
      WHERE i.table_name = \(name))
    """
  }
}
