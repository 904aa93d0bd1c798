extension Workload {
  /// Whether its operations are transactions.
  public var isTransactional: Bool {
    switch content {
    case .transfer, .transactPut: true
    case .keyValue, .registers, .risDay: false
    }
  }

  /// What every run of transactions must show. Cancellations are no errors, so a service that cancels everything would
  /// otherwise look healthy.
  func ownAssertions(in report: RunReport) -> [AssertionResult] {
    guard isTransactional else { return [] }
    var results: [AssertionResult] = []
    for operation in report.operations where operation.due > 0 || operation.kind == kinds[0] {
      let prefix: String = TransactionCall.cancellations(of: operation.kind)
      let cancelled: Int = report.errors.filter { $0.type.hasPrefix(prefix) }.reduce(0) { $0 + $1.count }
      let done: Int = operation.count - operation.errors - cancelled
      results.append(
        AssertionResult(
          text: "some \(operation.kind)s succeed", isHeld: done > 0, measured: "\(done) of \(operation.due)"))
    }
    guard report.wrongTotals > 0 else { return results }
    return results + [AssertionResult(text: "balances add up", isHeld: false, measured: "\(report.wrongTotals) wrong")]
  }
}

extension RunReport {
  /// Audits whose balances did not add up.
  public var wrongTotals: Int { errors.first { $0.type == WireFailure.wrongTotal.type }?.count ?? 0 }
}
