import Catalog
public import Items
public import Messages

extension Call {
  /// Applies all actions or none. There must be 1 to 100 of them, each on another item.
  ///
  /// Ends with ``CallOutcome/transaction(_:)`` or a failure. Only ``CallFailure/outcomeUnknown`` leaves open whether the
  /// actions are applied; a repeat with the same token finds out.
  public static func transactWrite(_ actions: [TransactionAction], token: ClientToken?) -> Call {
    .procedure(WriteTransaction(actions, token: token))
  }

  /// Reads 1 to 100 items as of one moment.
  public static func transactGet(_ keys: [RowKey]) -> Call { .procedure(ReadTransaction(keys)) }
}

/// How a transaction ended. All lists are in the order of its actions or keys.
public enum TransactionOutcome: Equatable, Sendable {
  /// Every participant has applied it. Images may be missing, as ``ItemFinding/passed(_:)`` says.
  case committed([WriteAnswer])
  /// An earlier request with this token has committed. The sizes are those of its items.
  case repeated(sizes: [UInt32])
  case read([EncodedItem?])
  /// This request had no effect. At least one item did not pass.
  case cancelled([ItemFinding])
  /// An earlier request with this token is not decided yet.
  case inProgress
  /// The token belongs to a request with other parameters.
  case tokenMismatch
}

/// A shard with the positions of its items in the request.
struct Participant {
  let shard: ShardID
  var positions: [Int]

  /// In the order in which the shards first appear.
  static func all(of keys: [RowKey], _ map: ShardMap) -> [Participant] {
    var all: [Participant] = []
    all.reserveCapacity(keys.count)
    for (position, key) in keys.enumerated() {
      let shard: ShardID = map.shard(for: key.hash).id
      if let known = all.firstIndex(where: { $0.shard == shard }) {
        all[known].positions.append(position)
      } else {
        all.append(Participant(shard: shard, positions: [position]))
      }
    }
    return all
  }

  /// This shard's part of a list for the whole request.
  func part<Element>(of whole: [Element]) -> [Element] { positions.map { whole[$0] } }

  /// Writes this shard's part into a list for the whole request.
  func insert<Element>(_ part: [Element], into whole: inout [Element]) {
    for (position, element) in zip(positions, part) { whole[position] = element }
  }
}

extension [ItemFinding] {
  /// The answers of the items that passed.
  var answers: [WriteAnswer] {
    var answers: [WriteAnswer] = []
    answers.reserveCapacity(count)
    for case .passed(let answer) in self { answers.append(answer) }
    return answers
  }
}

extension StepResult {
  var transaction: TransactionAnswer? {
    if case .answered(let answer, _) = self { TransactionAnswer(answer) } else { nil }
  }

  var sender: NodeInTerm? {
    if case .answered(_, let sender) = self { sender } else { nil }
  }

  /// The step had no effect. A closed shard holds neither locks nor records (TRAPS 57).
  var metClosedShard: Bool { failure == .shardClosed }

  /// The step had no effect, because its shard has split or is about to.
  var metSplit: Bool { metClosedShard || transaction == .draining }

  /// Why a step has no usable answer.
  var failure: CallFailure {
    if case .failed(let failure) = self { failure } else { .outcomeUnknown }
  }

  /// The same for a step that cannot have changed an item, whatever became of it.
  func failureWithoutEffect(at shard: ShardID) -> CallOutcome {
    .failed(failure == .outcomeUnknown ? .noLeader(of: shard) : failure)
  }
}
