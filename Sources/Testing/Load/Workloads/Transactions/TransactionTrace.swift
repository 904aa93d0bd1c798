public import History
internal import ReportKit

/// One transaction of a load over all its attempts. Repeats have the same token, so they count as one transaction.
public struct TransactionTrace: Sendable, Equatable {
  public private(set) var record: RecordedTransaction
  /// The accounts for which it was cancelled with `TransactionConflict`.
  public private(set) var conflicts: [String] = []
  /// The accounts that it found without a lock.
  public private(set) var unlocked: [String] = []
  /// Whether an attempt to write ended without a known outcome.
  public private(set) var wasInterrupted: Bool = false

  init(_ call: TransactionCall, invoked: Int64) {
    record = RecordedTransaction(
      id: call.id, invoked: invoked, returned: invoked, outcome: .aborted,
      writes: call.total == nil ? call.accounts.map { RecordedTransaction.Write(key: $0) } : [])
  }

  /// A refusal settles nothing after an interrupted attempt: that one may still arrive.
  mutating func fail(_ call: TransactionCall, _ failure: WireFailure, at time: Int64) {
    if failure.effect == .unknown && call.total == nil { wasInterrupted = true }
    record.returned = time
    record.outcome = wasInterrupted ? .unknown : .aborted
    conflicts = zip(call.accounts, failure.reasons).filter { $1 == ItemRefusals.conflictReason }.map(\.0)
    // A read may give up before it has looked at every item.
    guard call.total == nil else { return }
    unlocked = zip(call.accounts, failure.reasons).filter { $1 != ItemRefusals.conflictReason }.map(\.0)
  }

  /// Takes an answer of status 200. Returns a failure if no correct service gives it.
  mutating func succeed(_ call: TransactionCall, _ answer: [UInt8], at time: Int64) -> WireFailure? {
    record.returned = time
    guard let accounts: [Account] = call.total == nil ? [] : Account.list(answer, keys: call.accounts) else {
      return .wrongAnswer
    }
    record.outcome = .committed
    // A repeat can be answered by its token, whatever became of the locks.
    if !wasInterrupted { unlocked = call.accounts }
    record.reads = accounts.map(\.read)
    let total: Int64 = accounts.reduce(0) { $0 + $1.balance }
    return total == call.total ?? 0 ? nil : .wrongTotal
  }
}
