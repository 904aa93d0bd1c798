internal import Items
internal import Synchronization

/// The scan ends before the first record is applied, and the records begin before the scan. So the last write of each
/// item is its newest state, although scanned items have no version (23).
extension TablePair {
  /// Returns when writes have stopped and the stream is read to its end.
  func copy(with follower: ChangeFollower) async throws {
    if onlyCompares { return try await follower.anchor() }
    try await awaitLateWrites()
    let saved: CopyCheckpoint = checkpoint
    // Without a stream, nothing tells what has changed since an earlier run came to its end.
    let isStale: Bool = saved.stream != blueprint.stream || saved.stream == nil && saved.stage == .following
    if saved.stage != .new, isStale || saved.stage == .differs && run.plan.overwrites { startOver() }
    for _ in 1...CopyLimits.scansMax {
      do {
        if checkpoint.stage == .new || checkpoint.stage == .scanning {
          try await run.scanSlots.use { try await self.copyAll(follower) }
        }
        try await follower.followUntilQuiet()
        return try await mendDoubtfulItems()
      } catch is StreamGap {
        note("the stream has lost changes that were not copied; the table is copied again")
        startOver()
      }
    }
    throw CopyError(
      "the stream of \(source.name) loses changes before the scan ends; raise --segments or the target's capacity")
  }

  private func startOver() { change { ($0.stage, $0.needsSweep, $0.items) = (.new, true, 0) } }

  private func copyAll(_ follower: ChangeFollower) async throws {
    if checkpoint.stage == .new {
      try await follower.anchor()
      change { ($0.stage, $0.segments) = (.scanning, Array(repeating: .null, count: run.plan.segments)) }
      try run.folder.save()
    }
    show(blueprint.itemCount > 0 ? "scanning about \(blueprint.itemCount) items" : "scanning")
    let segments: [JSONValue] = checkpoint.segments
    try await TaskSlots.each(segments.count) { [self] segment in
      guard segments[segment] != CopyCheckpoint.ended else { return }
      let start: JSONValue? = segments[segment] == .null ? nil : segments[segment]
      try await source.scan(segment: segment, of: segments.count, after: start) { (page: ItemsAnswer) in
        try await write(try page.items.map { CopiedItem(key: try source.key(of: $0), image: $0) }, areScanned: true)
        progress.withLock { $0.itemsAhead -= page.items.count }
        change {
          ($0.segments[segment], $0.items) = (page.nextKey ?? CopyCheckpoint.ended, $0.items + page.items.count)
        }
      }
    }
    if checkpoint.needsSweep { try await sweep() }
    change { ($0.stage, $0.needsSweep) = (.following, false) }
    try run.folder.save()
  }

  private func sweep() async throws {
    show("deleting items that the source lacks")
    try await eachItem(of: target, in: source) { [self] (items: [(item: CopiedItem, other: EncodedItem?)]) in
      try await write(items.filter { $0.other == nil }.map { CopiedItem(key: $0.item.key, image: nil) })
    }
  }

  /// Scans one table, and hands batches of its items to `body`, each with the other table's item of that key.
  func eachItem(
    of scanned: RemoteTable, in other: RemoteTable,
    _ body: @escaping @Sendable ([(item: CopiedItem, other: EncodedItem?)]) async throws -> Void
  ) async throws {
    let segments: Int = run.plan.segments
    try await TaskSlots.each(segments) { segment in
      try await scanned.scan(segment: segment, of: segments) { (page: ItemsAnswer) in
        try await TaskSlots.batches(page.items.count, of: CopyLimits.keysPerBatchMax) { range in
          let items: [CopiedItem] = try page.items[range].map { CopiedItem(key: try scanned.key(of: $0), image: $0) }
          let found: [EncodedItem: EncodedItem] = try await other.items(items.map(\.key))
          try await body(items.map { ($0, found[$0.key]) })
        }
      }
    }
  }
}
