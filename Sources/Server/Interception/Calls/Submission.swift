import Coordinator
import DataAPI
import Items
import Messages

/// What an operation asks of the coordinator. A batch makes one submission for each item.
enum Submission {
  case call(Call)
  case transaction(SubmittedTransaction)

  var isTransaction: Bool {
    if case .transaction = self { true } else { false }
  }

  /// In the order of the request. Empty for calls about tables and streams.
  func accesses(_ source: (RowKey) -> RowSource) -> [RowAccess] {
    switch self {
    case .call(.write(let write)): [RowAccess(source: source(write.key), key: write.key, write: write)]
    case .call(.get(let key, let consistent, _)): [RowAccess(source: source(key), key: key, isConsistent: consistent)]
    case .call(.query(let range)):
      [RowAccess(source: source(range.lower), key: range.lower, isConsistent: range.consistent)]
    case .call(.scan(let range)): [RowAccess(source: source(range.lower), key: nil, isConsistent: range.consistent)]
    case .call: []
    case .transaction(.write(let actions, _)):
      actions.map { RowAccess(source: source($0.write.key), key: $0.write.key, write: $0.write, isTransactional: true) }
    case .transaction(.read(let keys)): keys.map { RowAccess(source: source($0), key: $0, isTransactional: true) }
    }
  }

  /// Asks the shards for more images of each written item.
  func returning(_ images: ReturnedImages) -> Submission {
    switch self {
    case .call(.write(var write)):
      write.returns.formUnion(images)
      return .call(.write(write))
    case .transaction(.write(var actions, let token)):
      for index in actions.indices {
        actions[index].write.returns.formUnion(actions[index].onlyChecks ? images.intersection(.oldSize) : images)
      }
      return .transaction(.write(actions, token: token))
    default: return self
    }
  }

  /// Drops the images that only ``returning(_:)`` asked for, so that no operation shows them.
  func asAsked(_ outcome: CallOutcome) -> CallOutcome {
    guard case .call(.write(let write)) = self, case .written(var answer) = outcome else { return outcome }
    if !write.returns.contains(.old) { answer.old = nil }
    if !write.returns.contains(.new) { answer.new = nil }
    return .written(answer)
  }

  func send(to target: any CallTarget, _ completion: @escaping (CallOutcome) -> Void) {
    switch self {
    case .call(let call): target.submit(call, completion)
    case .transaction(let transaction): target.transact(transaction, completion)
    }
  }
}

/// A submission that waits for the decision about its API call.
struct HeldSubmission {
  let submission: Submission
  var accesses: [RowAccess]
  let completion: (CallOutcome) -> Void
  var isRefused: Bool = false
  /// The limit that refused it; nil if a rule did.
  var limit: CapacityLimit?
}

extension CallOutcome {
  /// One for each item, if a write took effect.
  var writeAnswers: [WriteAnswer] {
    switch self {
    case .written(let answer): [answer]
    case .transaction(.committed(let answers)): answers
    default: []
    }
  }
}
