/// Judges whether a history of transactions is strictly serialisable: whether one serial order explains all reads and
/// respects real time. Like Elle, it recovers the order of each item's writes and looks for a cycle of dependencies.
///
/// Every violation that it reports is real. It finds every violation if reads name the writer of every version. Writes
/// that no read names are judged by their number. So a history should end with a read of all items.
public enum SerializabilityChecker {
  /// Throws for entries that no client can have recorded. Complexity: O(n log n) in the reads and writes.
  public static func check(_ history: [RecordedTransaction]) throws(HistoryError) -> TransactionVerdict {
    let places: [UInt64: Int] = try places(in: history)
    var verdict: TransactionVerdict = TransactionVerdict(judgement: .serializable)
    verdict.committed = history.count { $0.outcome == .committed }
    verdict.aborted = history.count { $0.outcome == .aborted }
    verdict.unknown = history.count { $0.outcome == .unknown }
    do throws(TransactionAnomaly) {
      let order: VersionOrder = try VersionOrder(history, places: places)
      verdict.orderedWrites = order.items.reduce(0) { $0 + $1.writers.count }
      verdict.writes = order.items.reduce(verdict.orderedWrites) { $0 + $1.unordered.count }
      try judge(order)
      if let reason: String = shortfall(order, verdict) { verdict.judgement = .tooLittle(reason: reason) }
    } catch {
      verdict.judgement = .violation(error)
    }
    return verdict
  }

  private static func judge(_ order: VersionOrder) throws(TransactionAnomaly) {
    var graph: DependencyGraph = DependencyGraph(order)
    // A cycle that needs no clock is the better witness.
    if let cycle: [Dependency] = graph.shortCycle() { throw TransactionAnomaly(cycle: cycle, in: order) }
    graph.addRealTime(order)
    if let cycle: [Dependency] = graph.shortCycle() { throw TransactionAnomaly(cycle: cycle, in: order) }
    for item in order.items { try item.checkCounters(order.history) }
  }

  private static func shortfall(_ order: VersionOrder, _ verdict: TransactionVerdict) -> String? {
    if !order.history.contains(where: { $0.outcome == .committed && !$0.writes.isEmpty }) {
      return "no write committed"
    }
    if !order.items.contains(where: { item in item.reads.contains { $0.counter > 0 } }) { return "no read saw a write" }
    guard verdict.orderedWrites * 2 < verdict.writes else { return nil }
    let advice: String =
      verdict.aborted > verdict.committed + verdict.unknown
      ? "most transactions were aborted, so use fewer clients" : "run more operations, or use fewer groups"
    return "the order of only \(verdict.orderedWrites) of \(verdict.writes) writes is known; \(advice)"
  }

  private static func places(in history: [RecordedTransaction]) throws(HistoryError) -> [UInt64: Int] {
    var places: [UInt64: Int] = [:]
    for (place, transaction) in history.enumerated() {
      if let fault: String = transaction.fault { throw HistoryError(line: place + 1, message: fault) }
      guard places.updateValue(place, forKey: transaction.id) == nil else {
        throw HistoryError(line: place + 1, message: "the id \(transaction.id) is used twice")
      }
    }
    return places
  }
}
