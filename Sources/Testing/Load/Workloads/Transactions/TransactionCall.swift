internal import ReportKit

/// What the driver needs to know about a request that is a transaction.
package struct TransactionCall: Sendable, Equatable {
  /// The name of its kind of operation.
  var kind: String
  /// Unique in the load, from 1.
  var id: UInt64
  /// In the order of the request. Empty if the workload keeps no history.
  var accounts: [String] = []
  /// Of an audit: what the balances add up to. Nil: the transaction writes.
  var total: Int64?

  /// How reports begin the names of a kind's cancellations.
  package static func cancellations(of kind: String) -> String { "\(kind) cancelled" }

  /// What a report calls a cancellation for a conflict or a condition; nil for any other failure.
  func cancellation(_ failure: WireFailure) -> String? {
    guard !failure.reasons.isEmpty, let refusals = ItemRefusals(failure) else { return nil }
    return "\(Self.cancellations(of: kind)) (\(refusals.name))"
  }
}

extension WireFailure {
  /// An earlier attempt with the same token is not decided yet.
  static let inProgress: WireFailure = WireFailure(
    "TransactionInProgressException", effect: .unknown, isTransient: true)
  /// The balances that an audit has read do not add up.
  package static let wrongTotal: WireFailure = WireFailure("wrong total", effect: .none, isTransient: false)
}
