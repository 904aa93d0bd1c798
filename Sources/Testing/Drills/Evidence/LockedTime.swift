internal import History
internal import Load

/// How long an account was locked, as clients saw it: from a conflict on it until a transaction found it unlocked.
///
/// The usual time between two transactions on an account limits the precision.
struct LockedTime: Sendable, Equatable {
  var account: String
  /// Nanoseconds on the history's clock.
  var from: Int64
  /// If it stayed locked: when the load began its last transaction.
  var to: Int64

  var milliseconds: Double { Double(to - from) / 1e6 }

  /// Nil if there was no conflict.
  static func longest(in traces: [TransactionTrace]) -> LockedTime? {
    var since: [String: Int64] = [:]
    var times: [LockedTime] = []
    for trace in traces.sorted(by: { $0.record.returned < $1.record.returned }) {
      let record: RecordedTransaction = trace.record
      for account in trace.conflicts where since[account] == nil { since[account] = record.returned }
      for account in trace.unlocked {
        guard let from: Int64 = since.removeValue(forKey: account) else { continue }
        times.append(LockedTime(account: account, from: from, to: record.returned))
      }
    }
    let end: Int64 = traces.map(\.record.invoked).max() ?? 0
    times += since.map { LockedTime(account: $0.key, from: $0.value, to: max($0.value, end)) }
    return times.max { ($0.milliseconds, $0.account) < ($1.milliseconds, $1.account) }
  }
}
