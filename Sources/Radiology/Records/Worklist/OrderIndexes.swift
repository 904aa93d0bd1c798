package import Client
internal import Items
package import ServiceKit

/// The indexes that a table has for orders. They are found by their keys, since sites name them as they like.
package struct OrderIndexes: Sendable {
  package enum Reader: Sendable {
    /// It needs only the keys of orders.
    case board
    /// It matches a query against the index's entries.
    case scanner
  }

  /// The table lacks an index. Trying again does not help.
  package struct Missing: Error, CustomStringConvertible {
    let table: String
    /// Completes a sentence that begins with "the table". That sentence fits the 64 characters of a DICOM comment.
    package let need: String

    package var description: String { "the table \(table) \(need)" }
  }

  package let byStatus: OrderIndex
  /// It only saves reads. Nil if it lacks attributes or its sort key: each query would then read all finished orders too.
  let byModality: OrderIndex?

  /// Throws ``Missing`` if the reader cannot work on the table.
  package init(of table: String, at client: DynamoClient, for reader: Reader) async throws {
    let description = try await client.description(of: table)
    let keys = OrderIndex.byStatus.keys
    guard let byStatus = OrderIndex.byStatus.counterpart(in: description) else {
      throw Missing(table: table, need: "needs a global index with the keys \(keys.partition) and \(keys.sort)")
    }
    if reader == .scanner, !byStatus.hasAllAttributes {
      throw Missing(table: table, need: "needs an index on \(keys.partition) that projects all attributes")
    }
    self.byStatus = byStatus
    byModality = OrderIndex.byModality.counterpart(in: description).flatMap { $0.hasAllAttributes ? $0 : nil }
  }

  /// Adds the check `index`, which fails while the reader cannot work on the table.
  package static func addCheck(
    of table: String, at client: DynamoClient, for reader: Reader, to health: ServiceHealth
  ) {
    health.add("index", "the table \(table)") {
      do { _ = try await OrderIndexes(of: table, at: client, for: reader) } catch {
        // Other checks tell of a table that does not answer.
        if let missing = error as? Missing { throw ServiceHealth.Failure(missing.need) }
      }
    }
  }
}
