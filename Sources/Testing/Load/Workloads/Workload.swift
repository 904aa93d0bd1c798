/// What a load does: the tables it needs, what they hold before, and the operations.
///
/// Everything depends on a seed alone, so that two runs of one workload and seed send the same requests in the same
/// order on each thread.
public struct Workload: Sendable {
  package enum Content: Sendable, Equatable {
    case keyValue(KeyValueSettings)
    case registers(RegisterSettings)
    case risDay(RISDaySettings)
    case transfer(TransferSettings)
    case transactPut(TransactPutSettings)
    case requests(RequestWorkload)
  }

  /// The name of a built-in workload, or the path of its file.
  public let name: String
  /// Changes of its file's keys, each as `key=value`. The content has them already.
  package let overrides: [String]
  package let content: Content
  /// Whether the user chose the table, in a file or an override.
  package var namesTable = false
  /// Sums that some sources need, made once for all of them.
  private let zeta: Double?

  package init(name: String, overrides: [String] = [], _ content: Content) {
    self.name = name
    self.overrides = overrides
    self.content = content
    if case .keyValue(let settings) = content { zeta = KeyChooser.zeta(for: settings) } else { zeta = nil }
  }

  /// Operations a second at which the workload happens in the world that it is a picture of; nil where it has no such
  /// rate. `--rate natural` takes it.
  public var naturalRate: Double? {
    if case .risDay(let settings) = content { return settings.naturalRate }
    return nil
  }

  /// The names of its operations; ``LoadOperation/kind`` counts in them.
  public var kinds: [String] {
    switch content {
    case .keyValue(let settings): settings.kinds
    case .registers: RegisterSource.kinds
    case .risDay(let settings): settings.kinds
    case .transfer: TransferSource.kinds
    case .transactPut: TransactPutSource.kinds
    case .requests(let requests): requests.kinds
    }
  }

  /// The requests that bring the tables to the state that the operations begin with, as `BatchWriteItem` calls: each may
  /// be sent any number of times and in any order, also at the same time as the others. Where an answer has unprocessed
  /// items, the call is sent again.
  ///
  /// - Parameters:
  ///   - thread: from 0; threads share the requests out.
  public func rows(seed: UInt64, thread: Int = 0, threads: Int = 1) -> RowBatches {
    RowBatches(content, seed: seed, thread: thread, threads: threads)
  }

  /// Requests that ``rows(seed:thread:threads:)`` gives on all threads together, for showing progress; exact but for the
  /// ends of threads.
  public var rowBatchCount: Int {
    switch content {
    case .keyValue(let settings): (settings.preload ? settings.records : 0).batches
    case .registers(let settings): settings.keys.batches
    case .risDay(let settings): (settings.patients * RISDaySettings.itemsOfPatient).batches
    case .transfer(let settings): settings.accounts.batches
    case .transactPut: 0
    case .requests(let requests): requests.groups.reduce(0) { $0 + $1.count.batches }
    }
  }

  /// The operations of one thread. Threads use different keys where it matters who wrote one.
  ///
  /// - Parameter thread: from 0 to `threads - 1`.
  public func source(seed: UInt64, thread: Int, threads: Int) -> WorkloadSource {
    precondition((0..<threads).contains(thread), "A workload's thread is one of its threads.")
    let place = SourcePlace(seed: seed, thread: thread, threads: threads)
    switch content {
    case .keyValue(let settings): return WorkloadSource(KeyValueSource(settings, at: place, zeta: zeta))
    case .registers(let settings): return WorkloadSource(RegisterSource(settings, at: place))
    case .risDay(let settings): return WorkloadSource(RISDaySource(settings, at: place))
    case .transfer(let settings): return WorkloadSource(TransferSource(settings, at: place))
    case .transactPut(let settings): return WorkloadSource(TransactPutSource(settings, at: place))
    case .requests(let requests): return WorkloadSource(RequestSource(requests, at: place))
    }
  }

  /// Whether its operations are transactions.
  public var isTransactional: Bool {
    switch content {
    case .transfer, .transactPut: true
    case .keyValue, .registers, .risDay, .requests: false
    }
  }

  /// Whether the operations may write, however rarely.
  package var mayWrite: Bool {
    switch content {
    case .keyValue(let settings): settings.actions.contains { $0 != .read && $0 != .scan }
    case .requests(let requests): requests.mayWrite
    case .registers, .risDay, .transfer, .transactPut: true
    }
  }

  /// What every run must show. Cancellations are no errors, so a service that cancels every transaction would otherwise
  /// look healthy.
  func ownAssertions(in report: RunReport) -> [AssertionResult] {
    guard isTransactional else { return report.totalFailures }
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

extension Int {
  fileprivate var batches: Int { (self + RowBatches.rowsMax - 1) / RowBatches.rowsMax }
}

extension RunReport {
  /// A missed assertion if nothing succeeded, or else one for each kind that was tried often and always failed.
  fileprivate var totalFailures: [AssertionResult] {
    if total.count > 0, total.errors + (total.count >= LoadLimits.telltaleFailures ? total.refused : 0) == total.count {
      return [AssertionResult(text: "some operations succeed", isHeld: false, measured: "0 of \(total.due)")]
    }
    return operations.filter { $0.errors == $0.count && $0.count >= LoadLimits.telltaleFailures }.map {
      AssertionResult(text: "some operations of \($0.kind) succeed", isHeld: false, measured: "0 of \($0.due)")
    }
  }

  /// Audits whose balances did not add up.
  public var wrongTotals: Int { errors.first { $0.type == WireFailure.wrongTotal.type }?.count ?? 0 }
}
