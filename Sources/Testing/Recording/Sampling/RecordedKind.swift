internal import TableKit

/// An operation on its tables and index, with one wording. The workload has one pattern for each kind.
struct RecordedKind: Hashable, Sendable {
  private static let ofSeveralParts = [
    "BatchGetItem": "batch-get", "BatchWriteItem": "batch-write", "TransactGetItems": "transact-get",
    "TransactWriteItems": "transact-write", "BatchExecuteStatement": "batch", "ExecuteTransaction": "transact",
  ]

  let operation: String
  /// The start of its name, such as `query-shop-waiting`.
  let stem: String
  let wording: Int

  init(_ operation: String, _ accesses: [Access]) {
    let first = accesses[0]
    var words = [first.isStatement ? "partiql" : nil, Self.ofSeveralParts[operation] ?? first.verb.rawValue]
    words += Set(accesses.map(\.table.name)).sorted() + [first.source.name]
    self.operation = operation
    stem = words.compactMap(\.self).joined(separator: "-")
    wording =
      operation.hasPrefix("Batch") ? Set(accesses.map(\.verb)).hashValue : Set(accesses.map(\.wording)).hashValue
  }

  /// What sets one call apart from others of this kind, such as `missing`.
  func outcome(of accesses: [Access]) -> [String] {
    if accesses.contains(where: { $0.outcome == .refused }) { return ["refused"] }
    guard Self.ofSeveralParts[operation] == nil else { return [] }
    let first = accesses[0]
    let isEmpty = first.isRange && first.page.rows.allSatisfy(\.isFilteredOut)
    var words = [first.page.continues ? "next page" : nil, isEmpty ? "empty" : nil]
    words.append([.created: "new", .missing: "missing"][first.target])
    return words.compactMap(\.self)
  }
}
