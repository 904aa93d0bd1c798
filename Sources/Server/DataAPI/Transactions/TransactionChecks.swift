internal import Bytes
internal import Expressions
internal import Items
internal import Messages

/// Checks of a whole transaction, once its tables are known.
enum TransactionChecks {
  /// Builds the action or key for each position.
  ///
  /// The first one that does not fit its table cancels the transaction, and later ones are not checked.
  static func each<Part>(
    of tables: [TableHandle], _ build: (Int, TableHandle) throws(APIError) -> Part
  ) throws(APIError) -> [Part] {
    var parts: [Part] = []
    parts.reserveCapacity(tables.count)
    do throws(APIError) {
      for table in tables { parts.append(try build(parts.count, table)) }
    } catch {
      var reasons: [CancellationReason] = Array(repeating: .passed, count: tables.count)
      reasons[parts.count] = try CancellationReason.ofRefusal(error)
      throw .cancelled(reasons)
    }
    return parts
  }

  static func checkDistinct(_ keys: [RowKey]) throws(APIError) {
    guard Set(keys).count == keys.count else {
      throw .validation("Transaction request cannot include multiple operations on one item")
    }
  }

  /// Bounds what the request carries. The shards bound the stored items that it depends on.
  static func checkSize(_ actions: [TransactionAction]) throws(APIError) {
    var bytes: Int = 0
    // Far beyond the limit, an exact sum is not worth its cost.
    for action in actions where bytes <= 4 * TransactionLimits.bytesMax { bytes += payloadBytes(action.write) }
    guard bytes <= TransactionLimits.bytesMax else {
      throw .validation("Transaction payload size cannot exceed 4MB. Payload Size: \(bytes)")
    }
  }

  private static func payloadBytes(_ write: ItemWrite) -> Int {
    var expressions: ByteWriter = ByteWriter()
    write.condition?.encode(into: &expressions)
    switch write.action {
    case .put(let item): return expressions.count + item.sizeBytes
    case .update(let update, let key):
      update.encode(into: &expressions)
      return expressions.count + key.sizeBytes
    case .delete: return expressions.count
    }
  }
}
