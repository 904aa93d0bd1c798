/// Decides which conflicts of one loop are within the share that their pattern expects.
struct ConflictAllowance {
  /// A run has the allowance of so many operations from its start.
  private static let operationsMin = 100

  /// By kind.
  private var operations: [Int]
  private var allowed: [Int]

  init(kinds: Int) {
    operations = Array(repeating: 0, count: kinds)
    allowed = operations
  }

  mutating func countOperation(of kind: Int) { operations[kind] += 1 }

  mutating func allowsConflict(of kind: Int, shareMax: Double) -> Bool {
    guard Double(allowed[kind]) < shareMax * Double(max(operations[kind], Self.operationsMin)) else { return false }
    allowed[kind] += 1
    return true
  }
}
