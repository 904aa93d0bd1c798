internal import Bytes
internal import PostgreSQL

/// Tells caches which patients and orders a transaction changes. PostgreSQL delivers the news after the commit.
///
/// A payload lists tags, with spaces between them. An empty one means that anything may have changed.
///
/// Transactions that notify commit one after another, so the sink notifies only while somebody listens. A listener holds one
/// of the advisory locks called seats. A silent transaction shares them all, so a new listener waits for its end.
package enum RowNews {
  static let channel = "gantry_rows"
  static let seatLock = 1_734_438_530
  static let seatsMax = 16
  /// A payload takes 8,000 bytes.
  private static let payloadTagsMax = 1_000
  private static let tables = ["patient", "radiology_order"]

  static let everything = statement("")

  /// Stands for a row's key. Many keys share a tag, so it names nobody.
  package static func tag(_ key: [UInt8]) -> Int { Int(Hash64.hash(key) >> 46) }

  static func statements(_ plan: RelationalPlan, _ schema: TargetSchema) -> [Statement] {
    var tags: [Int] = []
    for (index, table) in schema.tables.enumerated() where tables.contains(table.name) {
      tags += plan.upserts[index].keys.map(tag) + plan.deletes[index].map(tag)
      // No cache knows a new order yet, but it may know the patient.
      if let owner = table.rule.columns.firstIndex(where: { $0.name == "patient_id" }), owner != table.rule.key {
        tags += plan.upserts[index].values.compactMap { $0.values[owner].map(tag) }
      }
    }
    return statements(tags)
  }

  static func statements(_ rows: [RowName], _ schema: TargetSchema) -> [Statement] {
    statements(rows.filter { tables.contains(schema.tables[$0.table].name) }.map { tag($0.key) })
  }

  private static func statements(_ tags: [Int]) -> [Statement] {
    stride(from: 0, to: tags.count, by: payloadTagsMax).map {
      statement(tags[$0...].prefix(payloadTagsMax).map(\.description).joined(separator: " "))
    }
  }

  private static func statement(_ payload: String) -> Statement {
    Statement(
      """
      SELECT pg_notify('\(channel)', $1) FROM generate_series(1, \(seatsMax)) seat
      WHERE NOT pg_try_advisory_xact_lock_shared(\(seatLock), seat) LIMIT 1
      """, [.text(payload)])
  }
}
