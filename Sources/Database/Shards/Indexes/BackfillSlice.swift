public import Bytes
import Catalog
import Environment
import Items
public import Messages

/// Puts the next rows of a table into its feed for an index that is not filled yet, or, if the index is local, into the index.
/// Which rows they are follows from the shard's state.
public struct BackfillSlice: ShardEntry, Equatable {
  public static let kind: UInt8 = 9
  public static let changesItems = true

  public var table: TableID
  public var index: TableID
  /// At most ``ChangeRecord/ordinalsMax``.
  public var rowsMax: UInt32
  /// The row that reaches it is the last.
  public var bytesMax: UInt32

  public init(table: TableID, index: TableID, rowsMax: UInt32 = 256, bytesMax: UInt32 = 128 << 10) {
    self.table = table
    self.index = index
    self.rowsMax = rowsMax
    self.bytesMax = bytesMax
  }

  /// ```
  /// table id (u32) | index id (u32) | rows at most (u32) | bytes at most (u32)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.table(index)
    writer.u32(rowsMax)
    writer.u32(bytesMax)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    index = try reader.table()
    rowsMax = min(try reader.u32(), UInt32(ChangeRecord.ordinalsMax))
    bytesMax = try reader.u32()
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    do { try fill(shard, at: moment) } catch { shard.cannotApply(error) }
    return nil
  }

  private func fill(_ shard: ShardMachine, at moment: EntryMoment) throws {
    guard let table = shard.tables[table], let plan = table.plan(of: index),
      case .walking(let after)? = table.feed.index(index)?.filling
    else { return }
    let rows = try shard.rows(.table(self.table), after: after, rowsMax: rowsMax, bytesMax: bytesMax)
    if !rows.found.isEmpty { Probes.hit(.indexIsFilledFromItems) }
    for (ordinal, row) in rows.found.enumerated() {
      let (key, item) = (RowKey(bytes: row.key), EncodedItem(trusted: row.value))
      if plan.layout.isLocal {
        shard.indexRows.write(try plan.change(from: nil, to: item, base: key))
      } else {
        shard.append(
          ChangeRecord(
            sequence: moment.sequence + UInt64(ordinal), key: key, old: nil, new: item, flags: .isImage,
            timeMs: moment.timeMs, index: index),
          to: table)
      }
    }
    table.feed.set(
      rows.isAtEnd
        ? .walked(through: plan.layout.isLocal ? 0 : table.feed.end) : .walking(after: rows.found.last?.key ?? after),
      of: index)
    shard.keep(table)
    if rows.isAtEnd { shard.indexRows.noteFilling() }
  }
}

extension ShardCommand {
  public static func backfill(_ slice: BackfillSlice) -> ShardCommand { .entry(slice) }
}
