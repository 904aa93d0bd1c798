public import Environment
internal import Raft

/// What one turn wrote, as a value that a thread carries out: each batch is written and synced, in order.
///
/// Made by ``Journal/takeWrite()``, given back to ``Journal/completed(_:)``; in between it belongs to the thread that
/// calls ``perform()``.
public final class JournalWrite {
  struct Batch {
    let file: any File
    let identity: SegmentIdentity
    let segmentSectors: Int
    let firstSector: Int
    let number: UInt64
    let previous: UInt64
    /// The payload is the header and then the records.
    let header: [UInt8]
    let records: [UInt8]

    var payloadBytes: Int { header.count + records.count }

    /// Zeros follow the batch to the end of its last page. The kernel would otherwise read that page from the disk before
    /// the write, unless it is cached.
    var sectorsWithPadding: Int {
      let last: Int = firstSector + identity.layout.sectors(payload: payloadBytes) - 1
      return min((last / Format.sectorsPerPage + 1) * Format.sectorsPerPage, segmentSectors) - firstSector
    }
  }

  /// An entry copied forward: its slot changes once the copy is durable.
  struct Move {
    let group: GroupID
    let index: LogIndex
    let from: Slot
    let to: Slot
  }

  let batches: [Batch]
  let moves: [Move]
  let groups: [GroupID]
  let oldest: UInt32
  let hasCopies: Bool
  private(set) var isDone = false

  init(batches: [Batch], moves: [Move], groups: [GroupID], oldest: UInt32, hasCopies: Bool = false) {
    self.batches = batches
    self.moves = moves
    self.groups = groups
    self.oldest = oldest
    self.hasCopies = hasCopies
  }

  /// Payload bytes of all its batches.
  public var bytes: Int { batches.reduce(0) { $0 + $1.payloadBytes } }

  /// Writes and syncs. Where there was no space, all of it can be tried again. Any other error is final: what was written may
  /// be lost, and the process must stop.
  public func perform() throws(DiskError) {
    for batch in batches {
      let sealed = batch.identity.seal(
        batch.header, batch.records, batch: batch.number, previous: batch.previous, firstSector: batch.firstSector,
        paddedTo: batch.sectorsWithPadding)
      try writeAll(batch.file, sealed, at: batch.firstSector * Format.sectorBytes)
      try batch.file.sync()
    }
    isDone = true
  }
}
