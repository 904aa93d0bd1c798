import Environment
import Messages
import Raft

/// What a leader does with every change before and after it evaluates it, so that none is applied twice (TRAPS 13).
extension Replica {
  enum Admission {
    /// The change is new and may be evaluated.
    case fresh
    /// The change is refused or is a repeat. Nil if its answer comes later.
    case handled(Answer?)
  }

  /// - Parameter stamp: the request's. It gets the time with which the change enters the log.
  func admit(_ request: Request, _ stamp: inout OperationStamp?, to: ReplyTo, now: Instant) -> Admission {
    if let refusal = refusal(of: request) { return .handled(refusal) }
    let admission: Admission = earlier(stamp, to: to)
    guard case .fresh = admission else { return admission }
    return date(&stamp, now: now) ? .fresh : .handled(.refused(.notLeader(leader: nil)))
  }

  func issueTimeMs(_ stamp: OperationStamp?, now: Instant) -> UInt64 {
    max(clock.plausible(timeMs, now: now), stamp?.issuedAtMs ?? 0)
  }

  /// - Parameter after: the proposal that the answer rests on.
  func answerWithoutEntry(_ answer: Answer, after: LogIndex?, _ stamp: OperationStamp?, to: ReplyTo) {
    // An earlier request for the same change may still be under way. It must get the same answer.
    if let stamp, stamp.isRetry { remembered.decide(stamp, answer, after: after) }
    // A commit that was under way before this request does not prove leadership since, so the answer waits for a proof.
    reads.append(Read(to: to, work: .answer(answer, after: after)))
  }

  /// Why a change is not looked at; nil if it is.
  private func refusal(of request: Request) -> Answer? {
    guard isServing else { return notLeader }
    #if GANTRY_PLANTS
      if Plants.planted == .staleEpochAccepted { return nil }
    #endif
    guard request.stamp == nil || request.term == raft.term else {
      Probes.hit(.requestForAnotherTermIsRefused)
      return .refused(.otherTerm)
    }
    guard raft.cachedBytes < Self.backlogBytesMax else { return .refused(.overloaded) }
    return nil
  }

  func earlier(_ stamp: OperationStamp?, to: ReplyTo) -> Admission {
    guard let stamp else { return .fresh }
    switch remembered.find(stamp) {
    case .fresh: return .fresh
    case .expired:
      Probes.hit(.expiredOperationIsRefused)
      return .handled(.refused(.expired(timeMs: remembered.timeMs)))
    case .answered: return .handled(.refused(.outcomeUnknown))
    case .known(.applied(let answer)):
      Probes.hit(.operationIsAnsweredAgain)
      return .handled(answer)
    case .known(.proposed(let index, let answer)):
      Probes.hit(.operationWaitsForItsFirstRequest)
      waiting.append(.init(index: index, to: to, answer: answer, isProposal: true))
    case .known(.decided(let answer, let after)):
      reads.append(Read(to: to, work: .answer(answer, after: after)))
    }
    return .handled(nil)
  }
}
