/// What a history tells about one item. Transactions are named by their place in the history.
struct ItemVersions {
  typealias Access = (transaction: Int, counter: Int64)

  let key: String
  /// All transactions that asked to write it.
  var candidates: Set<Int> = []
  /// The writer of each known version, and the reverse.
  var writers: [Int64: Int] = [:]
  var counters: [Int: Int64] = [:]
  var reads: [Access] = []
  /// Writers that took effect, at an unknown counter.
  var unordered: [Int] = []

  /// A counter covers all writes that were acknowledged before it was read, and no more than had been sent.
  func checkCounters(_ history: [RecordedTransaction]) throws(TransactionAnomaly) {
    let sent: [Int64] = candidates.filter { history[$0].outcome != .aborted }.map { history[$0].invoked }.sorted()
    let done: [Int64] = candidates.filter { history[$0].outcome == .committed }.map { history[$0].returned }.sorted()
    for read in reads where history[read.transaction].outcome == .committed {
      let reader: RecordedTransaction = history[read.transaction]
      let least: Int = done.partitioningIndex { $0 >= reader.invoked }
      let most: Int = sent.partitioningIndex { $0 > reader.returned }
      guard read.counter < least || read.counter > most else { continue }
      let seen: String = "T\(reader.id) read \(key) at version \(read.counter)."
      throw read.counter < least
        ? TransactionAnomaly(.lost, [seen, "\(least) writes of it had been acknowledged before."])
        : TransactionAnomaly(.appliedTwice, [seen, "At most \(most) writes of it can have taken effect by then."])
    }
  }

  /// For each unordered writer, the highest known version that certainly precedes its write.
  ///
  /// The write follows every version that was read before it was sent. It also follows the next versions as long as
  /// they all have other writers.
  func predecessorsOfUnordered(_ history: [RecordedTransaction]) -> [Access] {
    guard !unordered.isEmpty else { return [] }
    var endOfRun: [Int64: Int64] = [:]
    for counter in writers.keys.sorted(by: >) + [0] { endOfRun[counter] = endOfRun[counter + 1] ?? counter }
    var seen: [(time: Int64, counter: Int64)] = []
    for read in reads where history[read.transaction].outcome == .committed {
      seen.append((history[read.transaction].returned, read.counter))
    }
    seen.sort { $0.time < $1.time }
    for index in seen.indices.dropFirst() { seen[index].counter = max(seen[index].counter, seen[index - 1].counter) }
    return unordered.map { (writer: Int) -> Access in
      let earlier: Int = seen.partitioningIndex { $0.time >= history[writer].invoked }
      let counter: Int64 = earlier == 0 ? 0 : seen[earlier - 1].counter
      return (writer, endOfRun[counter] ?? counter)
    }
  }
}
