internal import TableKit

/// Names such as `get-orders-missing`.
enum PatternName {
  private static let ofSeveralParts = [
    "BatchGetItem": "batch-get", "BatchWriteItem": "batch-write", "TransactGetItems": "transact-get",
    "TransactWriteItems": "transact-write", "BatchExecuteStatement": "batch", "ExecuteTransaction": "transact",
  ]

  static func of(_ operation: String, _ accesses: [Access]) -> String {
    let first = accesses[0]
    var words = [first.isStatement ? "partiql" : nil, ofSeveralParts[operation] ?? first.verb.rawValue]
    words += Set(accesses.map(\.table.name)).sorted() + [first.source.name]
    if accesses.contains(where: { $0.outcome == .refused }) {
      words.append("refused")
    } else if ofSeveralParts[operation] == nil {
      let isEmpty = first.isRange && first.page.rows.allSatisfy(\.isFilteredOut)
      words += [first.page.continues ? "next" : nil, isEmpty ? "empty" : nil]
      words.append([.created: "new", .missing: "missing"][first.target])
    }
    return String(words.compactMap { $0 }.joined(separator: "-").map { $0 == "." ? "_" : $0 })
  }
}
