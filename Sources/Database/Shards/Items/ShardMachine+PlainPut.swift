import Items
import Messages
public import Raft
import Store

extension ShardMachine {
  /// Applies the put that begins at `start`, and returns its end; nil for any other command. The item of a plain table is
  /// copied from the entry straight into the store.
  ///
  /// - Parameter ordinal: numbers the puts of one entry.
  public func applyPut(_ payload: [UInt8], from start: Int, at position: LogPosition, timeMs: UInt64, ordinal: UInt64)
    -> Int?
  {
    guard let parts = ShardCommand.partsOfPut(payload, from: start) else { return nil }
    let moment = EntryMoment(position: position, timeMs: timeMs)
    itemsChangedAt = position.index
    payload.withUnsafeBytes { bytes in
      let key = UnsafeRawBufferPointer(rebasing: bytes[parts.key])
      let item = UnsafeRawBufferPointer(rebasing: bytes[parts.item])
      if tables[RowKey.table(of: key)]?.isPlain == true {
        store.put(copying: key, item)
        if proposed.count > 0 || !watches.isEmpty { applied(RowKey(bytes: [UInt8](key)), at: moment) }
      } else {
        write(RowKey(bytes: [UInt8](key)), EncodedItem(trusted: [UInt8](item)), at: moment, ordinal: ordinal)
      }
    }
    return parts.item.upperBound
  }
}
