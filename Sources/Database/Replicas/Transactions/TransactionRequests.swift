import Environment
import Messages
import Shards

// Which part of a shard answers each request about a transaction.

extension BeginTransaction: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    guard shard.stage == .open else { return .draining }
    if shard.transactions.mayBegin(id) { return .propose([self], answer: nil) }
    Probes.hit(.lateBeginIsRefused)
    return .answer(TransactionAnswer.aborted.encoded, after: nil)
  }
}

extension DecideTransaction: LeaderRequest {}

extension ClaimToken: LeaderRequest {}

extension ReleaseToken: LeaderRequest {}

extension ConfirmTransaction: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    shard.transactions.confirmed.append(id)
    return .answer(TransactionAnswer.done.encoded, after: nil)
  }
}

extension WriteTogether: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    shard.evaluate(self, timeMs: timeMs, entryBytesMax: entryBytesMax)
  }

  func step(_ progress: TransactionProgress, on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int)
    -> FeatureVerdict
  {
    shard.evaluate(self, timeMs: timeMs, entryBytesMax: entryBytesMax, progress: progress)
  }
}

extension PrepareTransaction: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    shard.evaluate(self, entryBytesMax: entryBytesMax)
  }

  func step(_ progress: TransactionProgress, on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int)
    -> FeatureVerdict
  {
    shard.evaluate(self, entryBytesMax: entryBytesMax, progress: progress)
  }
}

extension FinishTransaction: LeaderRequest {
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    shard.evaluate(self, timeMs: timeMs)
  }
}

extension AskDecision: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer {
    // To a participant, a missing record means "aborted". So only a sound replica may say that it has none.
    shard.damage == nil ? shard.transactions.report(id).encoded : .refused(.notLeader(leader: nil))
  }
}

extension AskToken: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer { shard.tokens.commit(of: token) }
}

extension AwaitShard: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer {
    shard.stage == .open ? TransactionAnswer.done.encoded : .refused(.wrongShard)
  }
}

extension ReadTogether: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer { shard.watches.read(self) }
}

extension ValidateRead: LeaderRead {
  func answer(from shard: ShardMachine) -> Answer { shard.watches.validate(self) }
}
