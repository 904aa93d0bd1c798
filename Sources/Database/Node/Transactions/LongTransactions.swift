import Environment
import Messages
import Raft
import Replicas
import Shards

/// Transactions whose evaluation needs more than one step (``TransactionProgress``). The oldest gets a step in each turn.
struct LongTransactions {
  fileprivate struct Waiting {
    let request: Request
    let to: ReplyTo
    let progress: TransactionProgress
  }

  fileprivate var waiting: [Waiting] = []
  fileprivate static let countMax: Int = 64

  var count: Int { waiting.count }
}

extension Node {
  /// A cut of the archive holds writes back (TRAPS 42).
  var mayContinueLongTransaction: Bool { longTransactions.count > 0 && !isPausing }

  func begin(feature request: Request, to: ReplyTo, _ replica: Replica, now: Instant) {
    guard case .feature(let feature) = request.operation, feature.has(.takesSteps) else {
      return pass(request, to: to, replica, now: now, progress: nil)
    }
    let new: LongTransactions.Waiting = .init(request: request, to: to, progress: TransactionProgress(clock: clock))
    guard step(new, replica, now: now) else { return }
    guard longTransactions.count < LongTransactions.countMax else {
      return answer(to, .refused(.overloaded), term: replica.raft.term)
    }
    longTransactions.waiting.append(new)
  }

  func continueLongTransaction(now: Instant) {
    guard mayContinueLongTransaction else { return }
    let oldest: LongTransactions.Waiting = longTransactions.waiting.removeFirst()
    guard let replica: Replica = replica(GroupID(oldest.request.shard)) else {
      return answer(oldest.to, .refused(.notLeader(leader: nil)))
    }
    oldest.progress.resume()
    if step(oldest, replica, now: now) { longTransactions.waiting.insert(oldest, at: 0) }
  }

  /// Returns whether another step is needed.
  private func step(_ work: LongTransactions.Waiting, _ replica: Replica, now: Instant) -> Bool {
    pass(work.request, to: work.to, replica, now: now, progress: work.progress)
    return work.progress.isUnfinished
  }

  private func pass(_ request: Request, to: ReplyTo, _ replica: Replica, now: Instant, progress: TransactionProgress?) {
    let made: Answer? = refusal(of: request, replica) ?? replica.submit(request, to: to, now: now, progress: progress)
    if let made { answer(to, made, term: replica.raft.term) }
  }
}
