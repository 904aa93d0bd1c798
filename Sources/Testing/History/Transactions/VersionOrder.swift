/// Recovers which transactions took effect, and which version of an item each of them wrote.
struct VersionOrder {
  let history: [RecordedTransaction]
  private(set) var items: [ItemVersions] = []
  /// The committed transactions, and those of unknown outcome whose writes were seen.
  private(set) var effective: [Int] = []
  private var isEffective: [Bool]
  private var itemOfKey: [String: Int] = [:]
  private let places: [UInt64: Int]

  init(_ history: [RecordedTransaction], places: [UInt64: Int]) throws(TransactionAnomaly) {
    self.history = history
    self.places = places
    isEffective = Array(repeating: false, count: history.count)
    for (place, transaction) in history.enumerated() {
      for write in transaction.writes { items[item(write.key)].candidates.insert(place) }
      if transaction.outcome == .committed { noteEffect(of: place) }
    }
    var next: Int = 0
    while next < effective.count {
      try learn(from: effective[next])
      next += 1
    }
    for index in items.indices {
      let item: ItemVersions = items[index]
      items[index].unordered = item.candidates.filter { isEffective[$0] && item.counters[$0] == nil }.sorted()
    }
  }

  func name(_ transaction: Int) -> String { "T\(history[transaction].id)" }

  private mutating func item(_ key: String) -> Int {
    if let known: Int = itemOfKey[key] { return known }
    itemOfKey[key] = items.count
    items.append(ItemVersions(key: key))
    return items.count - 1
  }

  private mutating func noteEffect(of transaction: Int) {
    if !isEffective[transaction] { effective.append(transaction) }
    isEffective[transaction] = true
  }

  private mutating func learn(from transaction: Int) throws(TransactionAnomaly) {
    for read in history[transaction].reads {
      let index: Int = item(read.key)
      items[index].reads.append((transaction, read.counter))
      try learnWriters(from: read, of: index, by: transaction)
      if items[index].candidates.contains(transaction) { try place(transaction, at: read.counter + 1, of: index) }
    }
    for write in history[transaction].writes {
      if let counter: Int64 = write.counter { try place(transaction, at: counter, of: item(write.key)) }
    }
  }

  private mutating func learnWriters(
    from read: RecordedTransaction.Read, of item: Int, by reader: Int
  ) throws(TransactionAnomaly) {
    let readerID: UInt64 = history[reader].id
    func anomaly(_ kind: TransactionAnomaly.Kind, _ reason: String) -> TransactionAnomaly {
      TransactionAnomaly(kind, ["T\(readerID) read \(read.key) at version \(read.counter).", reason])
    }
    guard (min(1, read.counter)...read.counter).contains(Int64(read.writers.count)) else {
      throw anomaly(.unwrittenRead, "The item names \(read.writers.count) writers.")
    }
    for (age, id) in read.writers.enumerated() {
      guard let writer: Int = places[id], items[item].candidates.contains(writer) else {
        throw anomaly(.unwrittenRead, "The item names T\(id), which did not write it.")
      }
      guard history[writer].outcome != .aborted else {
        throw anomaly(.abortedRead, "The item names T\(id), whose client was told that it had no effect.")
      }
      noteEffect(of: writer)
      try place(writer, at: read.counter - Int64(age), of: item)
    }
  }

  private mutating func place(_ writer: Int, at counter: Int64, of item: Int) throws(TransactionAnomaly) {
    let key: String = items[item].key
    if let other: Int = items[item].writers.updateValue(writer, forKey: counter), other != writer {
      throw TransactionAnomaly(.lost, ["\(name(other)) and \(name(writer)) both wrote version \(counter) of \(key)."])
    }
    if let other: Int64 = items[item].counters.updateValue(counter, forKey: writer), other != counter {
      throw TransactionAnomaly(.appliedTwice, ["\(name(writer)) wrote versions \(other) and \(counter) of \(key)."])
    }
  }
}
