import Messages
import Shards

extension LoadItems: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict { shard.evaluate(self) }
}
