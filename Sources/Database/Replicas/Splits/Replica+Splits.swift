internal import Environment
public import Messages
public import Raft
public import Shards
internal import Store

/// A replica of a shard that splits.
extension Replica {
  /// The id under which this node is a first voter of the shard's children, as far as the replica has applied its log.
  /// An id that was handed out after the shard closed may equal one that a child's leader hands out (TRAPS 48).
  public var founderID: ReplicaID? {
    let founders = shard?.splitting.closure?.entry.founders ?? raft.membership(at: store.applied.index).voters
    return founders.contains(raft.id) ? raft.id : nil
  }

  /// What the store of a child keeps beside its rows. It knows the changes that its frozen parent applied (TRAPS 59).
  public func metadataOfChildren(_ closure: ShardSplitting.Closure) -> [UInt8] {
    #if GANTRY_PLANTS
      let remembered = Plants.planted == .childForgetsOperations ? RememberedOperations() : self.remembered
    #endif
    return StoreMetadata(membership: Membership(voters: closure.entry.founders), remembered: remembered).encode()
  }

  /// Proposes to close the shard, if it can now.
  public func close(for split: ShardSplit, atMs: UInt64) {
    let membership = raft.membership
    guard let shard, !membership.isJoint, raft.membership(at: raft.commit) == membership else { return }
    let entry = CloseShard(split, founders: membership.voters, atMs: atMs)
    if propose(.entry(entry)) { entry.proposed(to: shard, at: raft.last.index) }
  }

  /// The only entry that a frozen shard takes. False if it cannot be proposed now.
  public func propose(_ step: SplitStep) -> Bool {
    isServing && !isSwitching && raft.propose(ShardCommand.entry(step).encode()) != nil
  }

  /// From the proposal to close on, nothing reads or writes items (TRAPS 46). `fresh`: the request is served as usual.
  func admitWhileClosed(_ request: Request, to: ReplyTo, _ shard: ShardMachine) -> Admission {
    #if GANTRY_PLANTS
      if Plants.planted == .parentAnswersForItsChildren, case .feature(let feature) = request.operation,
        feature is FinishTransaction || feature is AskDecision
      {
        return .fresh
      }
    #endif
    switch request.operation {
    // Followers may have applied the closure, and the children may serve. The stream would wrongly look open and complete.
    case .stream where shard.stage == .closing: return .handled(notLeader)
    case .stream, .placeReplicas, .replaceReplica: return .fresh
    case .write, .get, .range, .index, .region, .sizes: break
    case .feature(let feature) where !feature.has(.outlivesSplit): break
    default: return shard.stage > .frozen ? .fresh : .handled(.refused(.overloaded))
    }
    if case .handled(let answer) = earlier(request.stamp, to: to) { return .handled(answer) }
    Probes.hit(.requestMeetsAClosedShard)
    guard shard.stage == .closing else { return .handled(.refused(.wrongShard)) }
    // The refusal is final, and the entry may still be lost.
    waiting.append(.init(index: raft.last.index, to: to, answer: .refused(.wrongShard), isProposal: false))
    return .handled(nil)
  }
}
