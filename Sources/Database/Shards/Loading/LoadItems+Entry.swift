import Catalog
public import Messages

extension LoadItems: ShardEntry {
  public static let kind: UInt8 = 100
  public static let changesItems: Bool = true

  public var sizeHint: Int { bytesCarried + 8 * rows.count + 32 }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard shard.settings(of: table)?.version == settingsVersion else { return .answer(.refused(.unknownTable)) }
    for (ordinal, row) in rows.enumerated() { shard.write(row.key, row.item, at: moment, ordinal: UInt64(ordinal)) }
    return .answer(.feature([]))
  }
}

extension ShardMachine {
  public func evaluate(_ load: LoadItems) -> FeatureVerdict {
    guard load.rows.count <= ChangeRecord.ordinalsMax, load.rows.allSatisfy({ $0.key.table == load.table }) else {
      return .refuse(.invalid("The rows do not fit their table."))
    }
    guard let range, load.rows.allSatisfy({ range.contains($0.key.hash) }) else { return .refuse(.wrongShard) }
    return .propose([load], answer: nil)
  }
}
