import Catalog
import Environment
import Messages

/// The rounds of `TransactWriteItems` (TRAPS 14).
///
/// Items in one shard: claim the token at its home shard, then write. Items in several shards: begin at the home shard,
/// prepare at the participants, decide at the home shard, finish at the participants. If the coordinator dies, the shards
/// end the transaction by themselves.
///
/// The first attempt begins and prepares in one round. After any doubt, the next one takes two.
struct WriteTransaction: Procedure {
  private enum Stage {
    case starting
    case claiming
    case writing
    case beginning
    case preparing
    /// Beginning and preparing at once. The home shard had this leader before the round.
    case overlapping(NodeInTerm)
    /// The begin had this result, and the locks of the same round are released.
    case withdrawing(StepResult)
    case deciding([WriteAnswer])
    case committing([WriteAnswer])
    /// An earlier attempt with the token has committed, and a participant may not have applied it yet.
    case repeating([UInt32])
    /// Locks, record or claim are released before the client is answered, so that its next request does not meet them.
    case cancelling(CallOutcome)
  }

  let release: UInt8 = Catalog.transactionsRelease
  private let actions: [TransactionAction]
  private let token: ClientToken?
  /// A hash that the home shard owns. Only attempts with the same token share it.
  private var homeHash: UInt64 = 0
  private var home: ShardID = .metadata
  private var participants: [Participant] = []
  private var id: TransactionID = TransactionID(origin: 0, sequence: 0)
  private var stage: Stage = .starting
  /// Doubles after each attempt that was too slow, so that transactions also commit over slow links.
  private var patienceMs: UInt64 = 500
  private var isFirstAttempt: Bool = true

  private static let patienceMsMax: UInt64 = 4_000

  init(_ actions: [TransactionAction], token: ClientToken?) {
    self.actions = actions
    self.token = token
  }

  mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    switch stage {
    case .starting: start(&context)
    case .claiming: results[0].transaction == .done ? write() : turnedAway(results[0])
    case .writing: written(results[0])
    case .beginning: results[0].transaction == .done ? ask(.preparing, prepares) : turnedAway(results[0])
    case .preparing: prepared(PreparedItems(results[...], of: participants))
    case .overlapping(let leader): overlapped(results, leader)
    case .withdrawing(let begin): turnedAway(begin)
    case .deciding(let answers): decided(results[0], answers)
    case .committing(let answers):
      applied(results, .committed(answers), afterwards: [ProcedureStep(ConfirmTransaction(id: id), to: home)])
    case .repeating(let sizes): applied(results, .repeated(sizes: sizes), afterwards: [])
    case .cancelling(let outcome): .finish(outcome)
    }
  }

  private mutating func start(_ context: inout ProcedureContext) -> ProcedureRound {
    id = TransactionID(origin: context.origin, sequence: context.takeNumber())
    homeHash = token?.hash ?? actions[0].write.key.hash ^ ((id.origin &+ id.sequence) & 0xFFFF_FFFF)
    home = context.map.shard(for: homeHash).id
    participants = Participant.all(of: actions.map(\.write.key), context.map)
    guard participants.count == 1 else { return begin(context) }
    guard let token = claimedToken else { return write() }
    return askHome(.claiming, ClaimToken(id: id, token: token))
  }

  /// The request was not let through: it came too late, its token is known, or the home shard did not answer.
  private mutating func turnedAway(_ result: StepResult) -> ProcedureRound {
    switch result.transaction {
    case .aborted: return ask(.starting, [])
    case .pending: return .finish(.transaction(.inProgress))
    case .tokenMismatch: return .finish(.transaction(.tokenMismatch))
    case .repeated(let sizes, let unconfirmed):
      Probes.hit(.transactionIsRepeatedByToken)
      guard let unconfirmed else { return .finish(.transaction(.repeated(sizes: sizes))) }
      // Only the home shard may confirm it: if a table was created anew, the earlier attempt had other participants.
      return ask(.repeating(sizes), finish(unconfirmed, commits: true, at: participants))
    default: return .finish(result.failureWithoutEffect(at: home))
    }
  }

  // MARK: One shard

  /// The token, if its home is another shard than that of the items.
  private var claimedToken: ClientToken? { home == participants[0].shard ? nil : token }

  private mutating func write() -> ProcedureRound {
    ask(.writing, [ProcedureStep(WriteTogether(id: id, token: token, actions: actions), to: participants[0].shard)])
  }

  private mutating func written(_ result: StepResult) -> ProcedureRound {
    switch result.transaction {
    case .findings(let findings):
      let answers: [WriteAnswer] = findings.compactMap(\.answer)
      guard answers.count == actions.count else { return releaseClaim(.transaction(.cancelled(findings))) }
      return .finish(.transaction(.committed(answers)))
    case nil:
      return result.failure == .outcomeUnknown
        ? .finish(.failed(.outcomeUnknown)) : releaseClaim(.failed(result.failure))
    case .tokenMismatch: return releaseClaim(.transaction(.tokenMismatch))
    default: return turnedAway(result)
    }
  }

  private mutating func releaseClaim(_ outcome: CallOutcome) -> ProcedureRound {
    guard let token = claimedToken else { return .finish(outcome) }
    return askHome(.cancelling(outcome), ReleaseToken(id: id, token: token))
  }

  // MARK: Several shards

  private mutating func begin(_ context: ProcedureContext) -> ProcedureRound {
    defer { isFirstAttempt = false }
    let hashes: [UInt64] = participants.map { actions[$0.positions[0]].write.key.hash }
    let begin: BeginTransaction = BeginTransaction(id: id, token: token, participants: hashes, patienceMs: patienceMs)
    guard isFirstAttempt, let leader = context.leader(of: home, speaking: EntryVersions.overlappedBegin) else {
      return askHome(.beginning, begin)
    }
    return ask(.overlapping(leader), [ProcedureStep(begin, to: home)] + prepares)
  }

  private var prepares: [ProcedureStep] {
    participants.map {
      ProcedureStep(PrepareTransaction(id: id, home: homeHash, actions: $0.part(of: actions)), to: $0.shard)
    }
  }

  /// A participant may have asked for the decision before the record existed, and dropped its locks. Only the leader that
  /// answered it knows that. So the begin counts only if the home shard had one leader throughout.
  private mutating func overlapped(_ results: [StepResult], _ leader: NodeInTerm) -> ProcedureRound {
    guard results[0].transaction != nil else {
      // The deadline may have passed, and the participants cannot ask a home shard that is down.
      return .finish(
        results[0].failureWithoutEffect(at: home), afterwards: finish(id, commits: false, at: participants))
    }
    let items: PreparedItems = PreparedItems(results.dropFirst(), of: participants)
    guard results[0].transaction == .done else {
      return ask(.withdrawing(results[0]), finish(id, commits: false, at: items.locked))
    }
    return results[0].sender == leader ? prepared(items) : abort(items, then: .starting)
  }

  private mutating func prepared(_ items: PreparedItems) -> ProcedureRound {
    if let failure = items.failure { return abort(items, then: .cancelling(failure)) }
    guard !items.meetsOtherAttempt else { return abort(items, then: .starting) }
    guard zip(actions, items.findings).reduce(0, { $0 + $1.0.bytes($1.1) }) <= TransactionLimits.bytesMax else {
      return abort(items, then: .cancelling(.failed(.invalid(TransactionLimits.tooLarge))))
    }
    let answers: [WriteAnswer] = items.findings.compactMap(\.answer)
    guard answers.count == actions.count else {
      return abort(items, then: .cancelling(.transaction(.cancelled(items.findings))))
    }
    return askHome(.deciding(answers), DecideTransaction(id: id, commits: true, sizes: answers.map(\.largerBytes)))
  }

  /// Only this coordinator could commit the attempt, so the participants need not wait for the home shard.
  private mutating func abort(_ items: PreparedItems, then next: Stage) -> ProcedureRound {
    let abort: ProcedureStep = ProcedureStep(DecideTransaction(id: id, commits: false, sizes: []), to: home)
    return ask(next, finish(id, commits: false, at: items.locked) + [abort])
  }

  private mutating func decided(_ result: StepResult, _ answers: [WriteAnswer]) -> ProcedureRound {
    switch result.transaction {
    case .committed:
      let steps: [ProcedureStep] = finish(id, commits: true, at: participants)
      #if GANTRY_PLANTS
        if Plants.planted == .answerBeforeAllApplied {
          return .finish(.transaction(.committed(answers)), afterwards: steps)
        }
      #endif
      return ask(.committing(answers), steps)
    case .aborted:
      // The home shard gave up waiting, for example during an election. The client need not know.
      Probes.hit(.slowTransactionStartsOver)
      patienceMs = min(patienceMs * 2, Self.patienceMsMax)
      return ask(.starting, finish(id, commits: false, at: participants))
    default: return .finish(.failed(result.failure))
    }
  }

  /// The client hears of a success only once every participant has applied it.
  private func applied(_ results: [StepResult], _ outcome: TransactionOutcome, afterwards: [ProcedureStep])
    -> ProcedureRound
  {
    guard results.allSatisfy({ $0.transaction == .done }) else { return .finish(.failed(.outcomeUnknown)) }
    return .finish(.transaction(outcome), afterwards: afterwards)
  }

  private func finish(_ id: TransactionID, commits: Bool, at participants: [Participant]) -> [ProcedureStep] {
    participants.map { ProcedureStep(FinishTransaction(id: id, commits: commits), to: $0.shard) }
  }

  private mutating func askHome(_ next: Stage, _ request: any FeatureRequest) -> ProcedureRound {
    ask(next, [ProcedureStep(request, to: home)])
  }

  private mutating func ask(_ next: Stage, _ steps: [ProcedureStep]) -> ProcedureRound {
    stage = next
    return .ask(steps)
  }
}
