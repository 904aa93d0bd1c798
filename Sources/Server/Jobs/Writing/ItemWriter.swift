import Catalog
import Coordinator
import DataAPI
import Environment
package import Items
import Messages

/// Loads the table of a job. It collects and sorts them first: a store takes sorted rows several times faster.
package final class ItemWriter {
  private typealias Batch = (shard: ShardID, rows: [LoadItems.Row])

  private let job: CoordinatorJob
  private let table: Table
  private var buffer: RowBuffer
  /// Items that the shards have acknowledged, and those that a later item with the same key replaced.
  package private(set) var writtenCount: UInt64 = 0
  /// Items that a later one replaced within the same flush.
  package private(set) var replacedCount: UInt64 = 0
  /// Called during a flush.
  package var onProgress: (() -> Void)?

  init(_ job: CoordinatorJob, _ table: Table, checksItems: Bool) {
    self.job = job
    self.table = table
    buffer = RowBuffer(table, checksItems: checksItems)
  }

  /// Whether the next ``put(_:)`` flushes first.
  package var isFull: Bool { buffer.byteCount >= JobLimits.loadBufferBytes }

  /// Returns PutItem's reason for refusing the item, or nil if it is taken. Of two items with one key the later stays.
  package func put(_ item: EncodedItem) throws -> String? {
    if isFull { try flush() }
    return buffer.add(item)
  }

  /// Returns when every item that was taken is durable.
  package func flush() throws {
    let count: Int = buffer.count
    let rows: [LoadItems.Row] = buffer.takeSorted()
    try load(rows)
    writtenCount += UInt64(count - rows.count)
    replacedCount += UInt64(count - rows.count)
  }

  /// Each shard has one batch under way, so that the writes of clients never queue behind many.
  private func load(_ rows: [LoadItems.Row]) throws {
    guard let map: ShardMap = job.catalog.shardMap else { throw JobFailure.tableGone }
    let batches: [[[LoadItems.Row]]] = RowBuffer.batches(of: rows, in: map, bytesMax: JobLimits.loadBatchBytes)
    var moved: [LoadItems.Row] = []
    for round in 0..<(batches.map(\.count).max() ?? 0) {
      moved += try send(zip(map.shards, batches).filter { round < $1.count }.map { ($0.id, $1[round]) })
      onProgress?()
    }
    if !moved.isEmpty { try load(moved.sorted { $0.key < $1.key }) }
  }

  /// Repeats the batches until each has taken effect. Returns the rows of those whose shard has split.
  private func send(_ batches: [Batch]) throws -> [LoadItems.Row] {
    let start: Instant = job.site.clock.now
    var open = batches
    var moved: [LoadItems.Row] = []
    while true {
      let outcomes = try job.calls(open.map(call))
      for (batch, outcome) in zip(exchange(&open, with: []), outcomes) {
        if case .failed(.shardClosed) = outcome {
          moved += batch.rows
        } else if try mustRepeat(outcome, since: start) {
          open.append(batch)
        } else {
          writtenCount += UInt64(batch.rows.count)
        }
      }
      if open.isEmpty { return moved }
      try job.pause(milliseconds: 20)
    }
  }

  private func call(_ batch: Batch) -> Call {
    .load(LoadItems(table: table.id, settingsVersion: table.settingsVersion, rows: batch.rows), into: batch.shard)
  }

  private func mustRepeat(_ outcome: CallOutcome, since start: Instant) throws -> Bool {
    guard case .failed(let failure) = outcome else { return false }
    switch failure {
    case .unknownTable: throw JobSetback("The table takes no more items.")
    case .invalid(let text): throw JobFailure(code: "InternalServerError", message: text)
    default:
      if job.site.clock.now.since(start) < .milliseconds(JobLimits.stallMs) { return true }
      throw JobFailure(code: "InternalServerError", message: "A shard has taken no items for ten minutes: \(failure)")
    }
  }
}
