internal import Client
internal import Items
internal import Logging
internal import Records
internal import Streams
internal import Tables

/// Fills the model and keeps it current. A stream record only says who has changed: that patient is then read again.
/// So the order in which the first load and the records arrive does not matter.
actor BoardFeed: ShardConsumer {
  private let queries: ChartQueries
  private let model: BoardModel
  private let stream: String
  private var readers: LatestReaders

  init(_ queries: ChartQueries, _ model: BoardModel, stream: String, logger: Logger) {
    self.queries = queries
    self.model = model
    self.stream = stream
    readers = LatestReaders(queries.service, stream: stream, logger: logger)
  }

  /// Returns when nobody watches, or the stream has ended. Throws if changes were missed.
  func run(index: OrderIndex) async throws {
    readers = try await readers.skippingToLatest()
    try await follow(
      stream, at: queries.service,
      beside: [
        { try await self.compare(with: index) },
        { try await self.findDoubts(in: index) },
        { while await self.model.isWatched { try await TaskTimer.sleep(for: .seconds(1)) } },
      ])
  }

  /// The first pass loads. The second finds what the index did not have yet. Later ones remove old orders.
  private func compare(with index: OrderIndex) async throws {
    let settled = ContinuousClock.now + BoardLimits.indexLag
    var earlyPages = 1
    for pass in 1... {
      let (ids, isPartial): ([String], Bool) = try await Self.patiently { try await self.queries.patients(in: index) }
      let shown: Set<String> = await model.patients
      try await refresh(Array(shown.subtracting(ids)) + ids.filter { !shown.contains($0) })
      if pass == 1 {
        try await findUnread(in: index, pagesMax: .max) {
          if .now < settled { earlyPages += 1 }
          await model.noteLoaded(isPartial: isPartial, isSearching: true)
        }
      } else if pass == 2 {
        // Late entries push others into the next page.
        try await findUnread(in: index, pagesMax: earlyPages + 1) {}
      }
      await model.noteLoaded(isPartial: isPartial, isSearching: false)
      try await TaskTimer.sleep(for: pass == 1 ? BoardLimits.indexLag : BoardLimits.comparisonGap)
    }
  }

  /// The index only names the patients. Their charts tell which doubts are open, and the stream tells of new ones.
  private func findDoubts(in index: OrderIndex) async throws {
    for pass in 1... {
      let found = try await Self.patiently { try await self.queries.doubtedPatients(in: index) }
      await model.noteDoubts(arePartial: found.isPartial)
      let known: Set<String> = await model.doubts.patients
      try await refresh(Array(found.ids.subtracting(known)))
      try await TaskTimer.sleep(for: pass == 1 ? BoardLimits.indexLag : BoardLimits.comparisonGap)
    }
  }

  /// Goes through older examinations. An unread one then stays in the model until it is reported.
  private func findUnread(in index: OrderIndex, pagesMax: Int, betweenPages: () async -> Void)
    async throws
  {
    let orders = queries.olderOrders(in: index)
    var next: AttributeMap?
    for _ in 0..<pagesMax {
      if next != nil { await betweenPages() }
      let page = try await Self.patiently { [next] in try await self.queries.patients(of: orders, after: next) }
      try await refresh(Array(Set(page.ids).subtracting(await model.patients)))
      next = page.next
      if next == nil { return }
    }
  }

  func unfinished(among shards: [StreamShard]) async -> [String] {
    let open = readers.unfinished(among: shards)
    await model.note(openShards: open)
    return open
  }

  func read(_ shard: String) async throws {
    var freshness = ShardFreshness(isAtEnd: readers.beginsAtEnd(shard))
    var reader = readers.take(shard)
    while let records = try await reader.nextWithoutGap() {
      let reached = freshness.note(records)
      if !freshness.isAtEnd { reader.hurry() }
      let keys = records.map { RecordKey($0) }
      if !ChartQueries.reviewedPartitions.isDisjoint(with: keys.map(\.partition)) { await model.noteReviewChange() }
      try await refresh(Array(Set(keys.compactMap(\.patient))))
      if let reached { await model.note(shard, isShownUntil: reached) }
    }
    readers.finished.insert(shard)
  }

  private func refresh(_ patients: [String]) async throws {
    try await withThrowingTaskGroup(of: Void.self) { [queries, model] group in
      for (number, patient) in patients.enumerated() {
        if number >= BoardLimits.chartReadsMax { try await group.next() }
        group.addTask {
          let ticket: Int = await model.ticket(for: patient)
          let shown = try await Self.patiently { try await queries.shown(of: patient) }
          await model.show(shown.cards, doubts: shown.doubts, of: patient, ticket: ticket)
        }
      }
      try await group.waitForAll()
    }
  }

  /// Repeats a query until a failover is over.
  private static func patiently<Value: Sendable>(_ read: @Sendable () async throws -> Value) async throws -> Value {
    while true {
      try Task.checkCancellation()
      do {
        return try await read()
      } catch let error as CallError {
        guard error.isTransient || error.code == "LimitExceededException" else { throw BoardError("Query: \(error)") }
        try await TaskTimer.sleep(for: .milliseconds(200))
      }
    }
  }
}
