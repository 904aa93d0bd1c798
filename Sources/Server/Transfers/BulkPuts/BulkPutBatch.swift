internal import Catalog
internal import Coordinator
internal import DataAPI
internal import ItemFiles
internal import Items
internal import Jobs
internal import Messages

/// Records of a bulk put whose writes are under way together. No two have the same key, so the later record of a key wins.
struct BulkPutBatch {
  struct Entry {
    let event: InputFiles.Event
    var write: ItemWrite?
    /// Why the record was not written.
    var refusal: String?
    var outcome: CallOutcome?
    var itemBytes: Int = 0

    init(_ event: InputFiles.Event, _ writes: BulkWrites) {
      self.event = event
      guard case .record(let record, _, _) = event else { return }
      switch record.item {
      case .failure(let fault): refusal = fault.cause
      case .success(let item):
        itemBytes = item.sizeBytes
        do { write = try writes.write(item, conditional: record.conditional) } catch { refusal = error.message }
      }
    }
  }

  private static let bytesMax: Int = 2 << 20
  /// For how long writes are repeated that no shard takes.
  private static let stall: Duration = .seconds(600)

  private let entriesMax: Int
  private(set) var entries: [Entry] = []
  private var keys: Set<RowKey> = []
  private var bytes: Int = 0

  init(entriesMax: Int) { self.entriesMax = entriesMax }

  /// False if the entry must wait for the next batch.
  mutating func add(_ entry: Entry) -> Bool {
    guard entries.count < entriesMax, bytes < Self.bytesMax else { return false }
    if let key: RowKey = entry.write?.key, !keys.insert(key).inserted { return false }
    if case .record(let record, _, _) = entry.event {
      bytes += ((try? record.item.get())?.bytes.count ?? 0) + (record.conditional?.count ?? 0)
      bytes += record.deepItem?.count ?? 0
    }
    // A refusal may quote a whole record.
    bytes += entry.refusal?.utf8.count ?? 0
    entries.append(entry)
    return true
  }

  /// Afterwards each record has an outcome or a refusal.
  mutating func send(_ job: CoordinatorJob) throws {
    let deadline: ContinuousClock.Instant = .now + Self.stall
    var open: [Int] = entries.indices.filter { entries[$0].write != nil }
    while !open.isEmpty {
      let outcomes: [CallOutcome] = try job.write(open.compactMap { entries[$0].write })
      for (place, outcome) in zip(open, outcomes) {
        switch outcome {
        case .failed(.unknownTable): throw JobFailure.tableGone
        case .failed(.invalid(let text)): entries[place].refusal = text
        case .failed where ContinuousClock.now < deadline: break
        case .failed(let failure):
          throw JobFailure(
            code: "InternalServerError", message: "A shard has taken no items for ten minutes: \(failure)")
        default: entries[place].outcome = outcome
        }
      }
      open.removeAll { entries[$0].refusal != nil || entries[$0].outcome != nil }
      if !open.isEmpty { try job.pause(milliseconds: 20) }
    }
  }
}
