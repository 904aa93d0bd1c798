import Messages
import Shards

extension DropKeepingStreams: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    shard.hasDropped(table) ? .answer(.done, after: nil) : .propose([self], answer: .done)
  }
}
