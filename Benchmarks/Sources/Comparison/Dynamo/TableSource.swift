internal import Load

/// An operation whose latency is measured.
enum TableOperation: String, Sendable, CaseIterable {
  case get
  case query = "query of 100 items"
  case put
  case batch = "batch write of 25 items"

  /// What the 99th percentile should stay below.
  var targetMs: Double {
    switch self {
    case .get, .put: 10
    case .query: 50
    case .batch: 100
    }
  }
}

/// One kind of operation on random items of a ``PartitionedTable``.
struct TableSource: OperationSource {
  let kinds: [String]
  private let operation: TableOperation
  private let table: PartitionedTable
  private var keys: KeySequence
  private var version: Int = 0

  /// - Parameter items: of the table, at least as many as a batch has.
  init(_ operation: TableOperation, _ table: PartitionedTable, items: Int, seed: UInt64) {
    precondition(items >= DynamoTable.batchItems, "A batch names different items.")
    kinds = [operation.rawValue]
    self.operation = operation
    self.table = table
    keys = KeySequence(.random(count: items, seed: seed))
  }

  mutating func next() -> LoadOperation {
    version += 1
    let call: WireCall =
      switch operation {
      case .get: table.get(keys.nextNumber())
      case .query: table.query(keys.nextNumber())
      case .put: table.put(keys.nextNumber(), version: version)
      case .batch: table.batch(differentNumbers(), version: version)
      }
    return LoadOperation(kind: 0, call)
  }

  /// A batch that names a key twice is refused.
  private mutating func differentNumbers() -> [Int] {
    var numbers: [Int] = []
    while numbers.count < DynamoTable.batchItems {
      let number: Int = keys.nextNumber()
      if !numbers.contains(number) { numbers.append(number) }
    }
    return numbers
  }
}
