/// The billed requests of one kind on one thread, and the capacity that the service reported for some of them.
package struct BilledCalls: Sendable, Equatable {
  /// The API's name of the operation; empty until a sample has been answered.
  package var method: String = ""
  package var isRead = false
  package var succeeded: Int = 0
  package var failedConditions: Int = 0
  /// Transactions that were cancelled for a conflict or a condition.
  package var cancelled: Int = 0
  /// Answers that reported capacity.
  package var samples: Int = 0
  package var sampledUnits: Double = 0
  var kind = 0
  var step = 0
  /// The answers whose units are in ``unitsBySource``.
  var splitSamples = 0
  var unitsBySource: [SourceName: Double] = [:]
}
