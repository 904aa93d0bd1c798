import Environment
import History
import Testing

struct SerializabilityTests {
  typealias Transaction = RecordedTransaction

  /// A read names all writers of its item, newest first.
  static func made(
    _ id: UInt64, _ time: ClosedRange<Int64> = 0...9, _ outcome: Transaction.Outcome = .committed,
    reads: KeyValuePairs<String, [UInt64]> = [:], writes: [String] = []
  ) -> Transaction {
    Transaction(
      id: id, invoked: time.lowerBound, returned: time.upperBound, outcome: outcome,
      reads: reads.map { Transaction.Read(key: $0.key, counter: Int64($0.value.count), writers: $0.value) },
      writes: writes.map { Transaction.Write(key: $0) })
  }

  private func anomaly(_ history: [Transaction]) throws -> TransactionAnomaly? {
    guard case .violation(let anomaly) = try SerializabilityChecker.check(history).judgement else { return nil }
    return anomaly
  }

  static let anomalies: [(TransactionAnomaly.Kind, [Transaction])] = [
    (.abortedRead, [made(1, 0...1, .aborted, writes: ["a"]), made(2, reads: ["a": [1]])]),
    (.unwrittenRead, [made(1, writes: ["b"]), made(2, reads: ["a": [1]])]),
    (.lost, [made(1, 0...1, writes: ["a"]), made(2, 2...3, reads: ["a": []])]),
    (.lost, [made(1, reads: ["a": []], writes: ["a"]), made(2, reads: ["a": []], writes: ["a"])]),
    (.halfApplied, [made(1, 0...1, .unknown, writes: ["a", "b"]), made(2, reads: ["a": [1], "b": []])]),
    (.appliedTwice, [made(1, writes: ["a"]), made(2, reads: ["a": [1, 1]])]),
    (.cycle, [made(1, reads: ["a": []], writes: ["b"]), made(2, reads: ["b": []], writes: ["a"])]),
    (
      .cycle,
      [made(1, writes: ["a", "b"]), made(2, writes: ["a", "b"]), made(3, reads: ["a": [1, 2], "b": [2, 1]])]
    ),
    (.realTime, [made(1, 0...1, writes: ["a"]), made(2, 2...3, reads: ["a": []]), made(3, reads: ["a": [1]])]),
  ]

  @Test(arguments: anomalies) func eachAnomalyIsNamed(kind: TransactionAnomaly.Kind, history: [Transaction]) throws {
    #expect(try anomaly(history)?.kind == kind)
  }

  @Test func writesThatNoReadNamesAreCounted() throws {
    var history = (1...3).map { Self.made($0, 0...1, writes: ["a"]) } + [Self.made(4, 2...3, reads: ["a": [3]])]
    let cases: [(Int64, TransactionAnomaly.Kind?)] = [(2, .lost), (3, nil), (4, .appliedTwice)]
    for (counter, kind) in cases {
      history[3].reads[0].counter = counter
      #expect(try anomaly(history)?.kind == kind)
    }
  }

  @Test func tooLittleIsNotGreen() throws {
    let unknown = [Self.made(1, 0...1, .unknown, writes: ["a"]), Self.made(2, 2...3, reads: ["a": []])]
    let unread = (1...5).map { Self.made($0, writes: ["a"]) }
    for history in [[], unknown, unread, unread + [Self.made(6, reads: ["a": [1]])]] {
      #expect(try SerializabilityChecker.check(history).description.hasPrefix("too little"))
    }
  }

  @Test func aLongHistoryHasAShortWitness() throws {
    var history: [Transaction] = (1...10_000).map { (number: Int64) in
      var step = Self.made(UInt64(number), (2 * number)...(2 * number + 1), writes: ["a"])
      step.reads = [Transaction.Read(key: "a", counter: number - 1, writers: number > 1 ? [step.id - 1] : [])]
      return step
    }
    #expect(try SerializabilityChecker.check(history).judgement == .serializable)
    history.append(Self.made(0, 50_000...50_001, reads: ["a": [1]]))
    #expect(
      try anomaly(history)?.witness.sorted() == [
        "rt: T2 was answered before T0 was sent.", "rw: T0 read version 1 of a, which lacks the write of T2.",
      ])
  }

  @Test func aHistoryIsReadAsItWasWrittenAndStrictly() throws {
    func read(_ text: String) throws -> [Transaction] {
      var (reader, entries, transactions) = (HistoryReader(), [HistoryEntry](), [Transaction]())
      try reader.read(Array(text.utf8)[...], entries: &entries, transactions: &transactions)
      return transactions
    }
    var transaction = Self.made(.max, reads: ["\"a": [2, 1]], writes: ["b", "c"])
    transaction.writes[0].counter = 7
    let line = String(decoding: transaction.json, as: UTF8.self)
    #expect(try read(line + line) == [transaction, transaction])
    for (right, wrong) in [("committed", "ok"), ("[2,", "[-2,"), (":7", ":7.5"), ("writes", "wrote")] {
      #expect(throws: HistoryError.self) { try read(line.replacing(right, with: wrong)) }
    }
    #expect(throws: HistoryError.self) { try SerializabilityChecker.check([transaction, transaction]) }
  }

  @Test(arguments: [true, false]) func theCheckerAgreesWithTryingEveryOrder(namesAllWriters: Bool) throws {
    var violations = 0
    for seed in 0..<UInt64(4_000) {
      let history = Self.randomHistory(seed, namesAllWriters)
      let isFound = try anomaly(history) != nil
      let isRight = Self.hasOrder(history.filter { $0.outcome != .aborted }, [:])
      try #require(namesAllWriters ? isFound != isRight : !(isFound && isRight), "seed \(seed): \(history)")
      if isFound { violations += 1 }
    }
    #expect((800...3_200).contains(violations))
  }

  private static func hasOrder(_ rest: [Transaction], _ items: [String: [UInt64]]) -> Bool {
    guard let deadline = rest.filter({ $0.outcome == .committed }).map(\.returned).min() else { return true }
    return rest.contains { next in
      let fits = next.reads.allSatisfy { read in
        let writers = items[read.key] ?? []
        return writers.count == Int(read.counter) && writers.starts(with: read.writers)
      }
      guard fits, next.invoked <= deadline else { return false }
      var items = items
      for write in next.writes { items[write.key, default: []].insert(next.id, at: 0) }
      return hasOrder(rest.filter { $0.id != next.id }, items)
    }
  }

  /// Of a store that sometimes reads an old version, drops or doubles a write, or is wrong about time or outcome.
  private static func randomHistory(_ seed: UInt64, _ namesAllWriters: Bool) -> [Transaction] {
    var random = SeededRandom(seed: seed)
    var items: [String: [UInt64]] = [:]
    return (1...6).map { (id: UInt64) in
      let moment = Int64(random.below(15) == 0 ? random.below(60) : id * 10)
      let outcomes: [Transaction.Outcome] = [.committed, .committed, .committed, .unknown, .aborted]
      let time = (moment - Int64(random.below(20)))...(moment + Int64(random.below(20)))
      var next = made(id, time, outcomes[Int(random.below(5))])
      let applies = next.outcome == .committed || random.below(next.outcome == .unknown ? 2 : 20) == 0
      for key in ["a", "b", "c"] {
        if random.below(2) == 0 {
          let seen = (items[key] ?? []).dropFirst(random.below(10) == 0 ? 1 : 0)
          let named = Array(seen.prefix(namesAllWriters ? 99 : 1))
          next.reads.append(Transaction.Read(key: key, counter: Int64(seen.count), writers: named))
        }
        guard random.below(5) < 2 else { continue }
        next.writes.append(Transaction.Write(key: key))
        let times = random.below(15) == 0 ? Int(random.below(3)) : 1
        if applies { items[key] = Array(repeating: id, count: times) + (items[key] ?? []) }
      }
      return next
    }
  }
}
