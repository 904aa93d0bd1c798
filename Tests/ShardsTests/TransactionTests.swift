import Catalog
import Environment
import Items
import Messages
import Raft
import Shards
import Store
import Testing

private func id(_ number: Int) -> TransactionID { TransactionID(origin: 9, sequence: UInt64(number)) }

private func valued(_ name: String, _ value: Int) -> EncodedItem { item(name, 0, ["n": .number(Number(value))]) }

private func put(_ name: String, _ value: Int) -> ItemWrite {
  ItemWrite(key: rowKey(name), action: .put(valued(name, value)))
}

private func puts(_ names: [String], _ value: Int) -> [TransactionAction] {
  names.map { TransactionAction(put($0, value)) }
}

extension TestShard {
  /// What a leader does. Only the first `kept` entries reach the log.
  @discardableResult fileprivate func take(_ verdict: FeatureVerdict, kept: Int = .max) -> Answer? {
    switch verdict {
    case .propose(let entries, let answer):
      for entry in entries.prefix(kept) { entry.proposed(to: machine, at: append(ShardCommand.entry(entry).encode())) }
      return answer
    case .answer(let answer, _): return answer
    case .refuse(let refusal): return .refused(refusal)
    case .unfinished: return nil
    }
  }

  @discardableResult fileprivate func prepare(_ number: Int, _ actions: [TransactionAction]) -> Answer? {
    take(
      machine.evaluate(PrepareTransaction(id: id(number), home: UInt64(number), actions: actions), entryBytesMax: 100))
  }

  fileprivate func finish(_ number: Int, commits: Bool) {
    take(machine.evaluate(FinishTransaction(id: id(number), commits: commits), timeMs: timeMs))
    apply()
  }

  fileprivate func answer(_ entry: any ShardEntry) -> TransactionAnswer? {
    guard case .answer(let answer)? = command(.entry(entry)).last else { return nil }
    return TransactionAnswer(answer)
  }

  fileprivate func restart() throws {
    try flush()
    try reopen()
  }
}

@Suite struct ShardTransactionTests {
  /// TRAPS 32.
  @Test func aLockCountsFromItsProposalAndSurvivesARestart() throws {
    let shard = try TestShard()
    shard.prepare(1, puts(["a"], 1) + [TransactionAction(checking: put("b", 0))])
    for step in [{}, { shard.apply() }, { try shard.restart() }] as [() throws -> Void] {
      try step()
      for name in ["a", "b"] {
        #expect(shard.submit(put(name, 2)).answered?.answer == .refused(.conflict))
        #expect(shard.prepare(2, puts([name], 2)) == TransactionAnswer.findings([.conflict]).encoded)
        #expect(shard.machine.isBeingWritten(rowKey(name)))
        #expect(try shard.item(rowKey(name)) == nil)
      }
    }
    shard.finish(1, commits: true)
    try shard.restart()
    #expect(try shard.item(rowKey("a")) == valued("a", 1))
    #expect(try shard.item(rowKey("b")) == nil)
    #expect(shard.machine.locks.isEmpty)
  }

  /// TRAPS 34.
  @Test(arguments: [100, 1 << 20]) func aRepeatReplacesThePartsThatAnEarlierLeaderLogged(limit: Int) throws {
    let shard = try TestShard()
    let names = ["a", "b", "c", "d"]
    let first = WriteTogether(id: id(1), token: nil, actions: puts(names, 1))
    shard.take(shard.machine.evaluate(first, timeMs: 0, entryBytesMax: 100), kept: 2)
    shard.apply()
    try shard.restart()
    #expect(shard.machine.locks.count > 0)
    #expect(try shard.item(rowKey("a")) == nil)
    let again = WriteTogether(id: id(1), token: nil, actions: puts(names, 2))
    shard.take(shard.machine.evaluate(again, timeMs: 0, entryBytesMax: limit))
    shard.apply()
    try shard.restart()
    for name in names { #expect(try shard.item(rowKey(name)) == valued(name, 2)) }
    #expect(shard.machine.locks.isEmpty)
  }

  @Test func itemsOfFailedUpdatesCountTowardsTheLimit() throws {
    let shard = try TestShard()
    let failing = try update("SET a = missing_attribute")
    let actions = (0..<12).map { number in
      shard.put(rowKey("a", number), item("a", number, ["b": .binary([UInt8](repeating: 1, count: 400_000))]))
      return TransactionAction(ItemWrite(key: rowKey("a", number), action: .update(failing, key: item("a", number))))
    }
    #expect(shard.prepare(1, actions) == .refused(.invalid(TransactionLimits.tooLarge)))
  }

  /// TRAPS 38.
  @Test func repeatsOfAFinishAddNothingToTheLog() throws {
    let shard = try TestShard()
    shard.prepare(1, puts(["a"], 1))
    shard.apply()
    let before = shard.last
    for _ in 0..<3 { shard.take(shard.machine.evaluate(FinishTransaction(id: id(1), commits: true), timeMs: 0)) }
    shard.apply()
    shard.finish(1, commits: true)
    #expect(shard.last == before + 1)
  }

  /// TRAPS 14 and 37.
  @Test(arguments: [true, false]) func theFirstDecisionWinsAndOnlySuccessSticksToTheToken(commits: Bool) throws {
    let shard = try TestShard()
    func begin(_ number: Int, digest: UInt64 = 1) -> TransactionAnswer? {
      let token = ClientToken(text: [1], digest: digest)
      return shard.answer(BeginTransaction(id: id(number), token: token, participants: [0], patienceMs: 500))
    }
    #expect(begin(1) == .done)
    #expect(begin(2) == .pending)
    #expect(begin(3, digest: 2) == .tokenMismatch)
    for wanted in [commits, !commits] {
      try shard.restart()
      #expect(
        shard.answer(DecideTransaction(id: id(1), commits: wanted, sizes: [7])) == (commits ? .committed : .aborted))
    }
    #expect(begin(4) == (commits ? .repeated(sizes: [7], unconfirmed: id(1)) : .done))
    shard.command(.entry(ForgetTransactions([id(1), id(4)])))
    #expect(begin(5) == (commits ? .repeated(sizes: [7], unconfirmed: nil) : .done))
  }

  @Test func aClaimIsReleasedUnlessAnotherAttemptSharesIt() throws {
    let shard = try TestShard()
    let (token, other) = (ClientToken(text: [1], digest: 1), ClientToken(text: [1], digest: 2))
    #expect(shard.answer(ClaimToken(id: id(1), token: other)) == .done)
    #expect(shard.answer(ReleaseToken(id: id(1), token: other)) == .done)
    for number in 2...3 { #expect(shard.answer(ClaimToken(id: id(number), token: token)) == .done) }
    #expect(shard.answer(ReleaseToken(id: id(3), token: token)) == .done)
    #expect(shard.answer(ClaimToken(id: id(4), token: other)) == .tokenMismatch)
  }

  /// TRAPS 31 and 33. The model keeps the log index of each token's commit.
  @Test(arguments: 1...4 as ClosedRange<UInt64>) func tokensLiveExactlyUntilAnEntryExpiresThem(seed: UInt64) throws {
    let shard = try TestShard()
    var random = SeededRandom(seed: seed)
    var written: [UInt8: LogIndex] = [:]
    var expired: LogIndex = 0
    var removed: [RowRange] = []
    for step in 0..<300 {
      if random.chance(1, in: 40) { try shard.restart() }
      if random.chance(1, in: 6) {
        expired += random.below(shard.last - expired + 1)
        if case .removeRows(let rows)? = shard.command(.entry(ExpireTokens(through: expired))).last { removed += rows }
      }
      let name = UInt8(random.below(12))
      let request = WriteTogether(id: id(step), token: ClientToken(text: [name], digest: 1), actions: puts(["a"], step))
      shard.take(shard.machine.evaluate(request, timeMs: 0, entryBytesMax: 1 << 20))
      shard.apply()
      let isNew = written[name, default: 0] <= expired
      #expect(try (shard.item(rowKey("a")) == valued("a", step)) == isNew)
      if isNew { written[name] = shard.last }
    }
    #expect(removed.count > 3)
    #expect(try shard.machine.orphans() == removed)
  }

  /// TRAPS 35.
  @Test func aSecondReadNoticesLocksAndChangesThatWereUndone() throws {
    let shard = try TestShard()
    let keys = ["a", "b", "c"].map { rowKey($0) }
    let index = shard.last
    let first = shard.machine.watches.read(ReadTogether(keys: keys, watches: true))
    #expect(TransactionAnswer(first) == .items([nil, nil, nil], index: index))
    let second = ValidateRead(keys: keys, index: index)
    #expect(TransactionAnswer(shard.machine.watches.validate(second)) == .done)
    shard.put(keys[0], valued("a", 1))
    shard.submit(ItemWrite(key: keys[0], action: .delete))
    shard.apply()
    // Another reader's watch must not hide the change.
    _ = shard.machine.watches.read(ReadTogether(keys: keys, watches: true))
    shard.prepare(1, puts(["b"], 1))
    #expect(TransactionAnswer(shard.machine.watches.validate(second)) == .findings([.conflict, .conflict, .unchanged]))
  }

  @Test func changesOfAnotherRegionWaitAtALockAndSoDoesAClosingTable() throws {
    let shard = try TestShard()
    let replication = ReplicationSettings(region: "b", others: ["a"])
    shard.command(
      .configure(TableSettings(id: TestShard.table, key: TestShard.key, version: 5, replication: replication)))
    let changes = ["x", "y", "z"].enumerated().map { number, name in
      RegionBatch.Change(
        sequence: UInt64(number + 1), key: rowKey(name), version: ItemVersion(time: 100, region: "a"), item: nil)
    }
    let source = RegionSource(table: TestShard.table, region: "a", shard: ShardID(1))
    let batch = RegionBatch(source: source, predecessor: 0, changes: changes)
    shard.prepare(1, puts(["y"], 1))
    let front = try #require(shard.machine.regions.beforeLocks(batch))
    #expect(front.last == 1)
    shard.submit(front)
    shard.apply()
    #expect(shard.machine.regions.beforeLocks(batch) == nil)
    #expect(!shard.machine.regions.isSettled(TestShard.table, in: []))
    shard.finish(1, commits: true)
    #expect(shard.machine.regions.beforeLocks(batch)?.last == 3)
    #expect(shard.machine.regions.isSettled(TestShard.table, in: []))
    #expect(try #require(try shard.machine.regions.version(of: rowKey("y"))).time > 100)
  }
}
