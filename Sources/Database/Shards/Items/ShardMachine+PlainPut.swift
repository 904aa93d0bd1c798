import Messages
import Raft
import Store

extension ShardMachine {
  /// Copies the item of a put from its entry straight into the store, if its table has no index and no feed. Returns false
  /// for all other entries.
  func applyPlainPut(_ payload: [UInt8], from start: Int, at moment: EntryMoment) -> Bool {
    guard let parts: (key: Range<Int>, item: Range<Int>) = ShardCommand.partsOfPut(payload, from: start) else {
      return false
    }
    return payload.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) in
      let key: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[parts.key])
      guard tables[TableID(UInt32(bigEndian: key.loadUnaligned(as: UInt32.self)))]?.isPlain == true else {
        return false
      }
      store.put(copying: key, UnsafeRawBufferPointer(rebasing: bytes[parts.item]))
      itemsChangedAt = moment.position.index
      if proposed.count > 0 || !watches.isEmpty { applied(RowKey(bytes: [UInt8](key)), at: moment) }
      return true
    }
  }
}
