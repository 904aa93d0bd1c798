public import Bytes
public import Messages

/// Has every replica enter a table's next items in its expiry index. From the first such entry on, writes keep the index.
public struct FillExpiryIndex: ShardEntry {
  public static let kind: UInt8 = 170
  public static let changesItems = false

  let table: TableID
  let rowsMax: UInt32
  let bytesMax: UInt32

  public init(table: TableID, rowsMax: UInt32 = 1_024, bytesMax: UInt32 = 512 << 10) {
    self.table = table
    self.rowsMax = rowsMax
    self.bytesMax = bytesMax
  }

  /// ```
  /// table (u32) | most rows (u32) | most bytes (u32)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.u32(rowsMax)
    writer.u32(bytesMax)
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    rowsMax = try reader.u32()
    bytesMax = try reader.u32()
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    do { try shard.expiries.fill(self) } catch { shard.cannotApply(error) }
    return nil
  }
}
