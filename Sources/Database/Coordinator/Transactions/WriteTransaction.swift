import Catalog
import Environment
import Messages

/// The rounds of `TransactWriteItems` (TRAPS 14).
///
/// Items in one shard: claim the token at its home shard, then write. Items in several shards: begin at the home shard,
/// prepare at the participants, decide at the home shard, finish at the participants. If the coordinator dies, the shards
/// end the transaction by themselves.
///
/// The first attempt begins and prepares in one round. After any doubt, the next one takes two. An attempt keeps its
/// shards: if one of them splits, the next attempt takes over.
struct WriteTransaction: Procedure {
  private enum Stage: Sendable {
    case starting
    /// The attempt is withdrawn, because these shards have split or are about to.
    case yielding([ShardID])
    /// Without locks, until these shards take transactions or are closed.
    case awaiting([ShardID])
    case claiming
    case writing
    /// The claim is released, and that stage follows.
    indirect case releasing(then: Stage)
    case beginning
    case preparing
    /// Beginning and preparing at once. The home shard had this leader before the round.
    case overlapping(NodeInTerm)
    /// The begin had this result, and the locks of the same round are released.
    case withdrawing(StepResult)
    case deciding([WriteAnswer])
    case committing([WriteAnswer])
    /// An earlier attempt with the token has committed, and a participant may not have applied it yet.
    case repeating(TransactionID, [UInt32])
    /// Locks, record or claim are released before the client is answered, so that its next request does not meet them.
    case cancelling(CallOutcome)
  }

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
  /// Goes with the prepares.
  private var tokenQuestion: ProcedureStep?

  private static let patienceMsMax: UInt64 = 4_000

  init(_ actions: [TransactionAction], token: ClientToken?) {
    self.actions = actions
    self.token = token
  }

  var load: ProcedureLoad? {
    ProcedureLoad(key: actions[0].write.key, bytesCarried: actions.reduce(0) { $0 + $1.write.putBytes })
  }

  mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    switch stage {
    case .starting: start(&context)
    case .yielding(let shards): giveWay(to: shards)
    case .awaiting(let shards): awaited(results, shards)
    case .releasing(let next): released(results[0], then: next, context.map)
    case .claiming: results[0].transaction == .done ? write() : turnedAway(results[0])
    case .writing: written(results[0])
    case .beginning: results[0].transaction == .done ? ask(.preparing, prepares) : turnedAway(results[0])
    case .preparing: prepared(PreparedItems(results[...], of: participants))
    case .overlapping(let leader): overlapped(results, leader)
    case .withdrawing(let begin): turnedAway(begin)
    case .deciding(let answers): decided(results[0], answers)
    case .committing(let answers):
      applied(results, .committed(answers), afterwards: [ProcedureStep(ConfirmTransaction(id: id), to: home)])
    case .repeating(let earlier, let sizes): repeated(results, earlier, sizes, context.map)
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
    guard !result.metSplit else { return giveWay(to: [home]) }
    switch result.transaction {
    case .aborted: return ask(.starting, [])
    case .pending: return .finish(.transaction(.inProgress))
    case .tokenMismatch: return .finish(.transaction(.tokenMismatch))
    case .repeated(let sizes, let unconfirmed):
      Probes.hit(.transactionIsRepeatedByToken)
      guard let unconfirmed else { return .finish(.transaction(.repeated(sizes: sizes))) }
      // Only the home shard may confirm it: if a table was created anew, the earlier attempt had other participants.
      return ask(.repeating(unconfirmed, sizes), finish(unconfirmed, commits: true, at: participants))
    default: return .finish(result.failureWithoutEffect(at: home))
    }
  }

  // MARK: Splits

  private mutating func giveWay(to shards: [ShardID]) -> ProcedureRound {
    Probes.hit(.transactionStartsOverAfterASplit)
    return wait(for: shards)
  }

  private mutating func wait(for shards: [ShardID]) -> ProcedureRound {
    ask(.awaiting(shards), shards.map { ProcedureStep(AwaitShard(), to: $0) })
  }

  private mutating func awaited(_ results: [StepResult], _ shards: [ShardID]) -> ProcedureRound {
    for (shard, result) in zip(shards, results) where result.transaction == nil && !result.metClosedShard {
      return .finish(result.failureWithoutEffect(at: shard))
    }
    return ask(.starting, [])
  }

  /// The earlier attempt may have had a newer map, and locks in the children of a closed participant (TRAPS 58).
  private mutating func repeated(_ results: [StepResult], _ earlier: TransactionID, _ sizes: [UInt32], _ map: ShardMap)
    -> ProcedureRound
  {
    guard results.contains(where: \.metClosedShard) else {
      return applied(results, .repeated(sizes: sizes), afterwards: [])
    }
    participants = Participant.all(of: actions.map(\.write.key), map)
    return .ask(finish(earlier, commits: true, at: participants))
  }

  /// If the items were in one shard, only its descendants know whether the token has committed there (TRAPS 56).
  private func askToken(_ context: ProcedureContext) -> ProcedureStep? {
    #if GANTRY_PLANTS
      if Plants.planted == .inheritedTokenIgnored { return nil }
    #endif
    guard let token, context.haveOneAncestor(participants), !participants.contains(where: { $0.shard == home }) else {
      return nil
    }
    return ProcedureStep(AskToken(token), to: participants[0].shard)
  }

  // MARK: One shard

  /// The token, if its home is another shard than that of the items.
  private var claimedToken: ClientToken? { home == participants[0].shard ? nil : token }

  private mutating func write() -> ProcedureRound {
    ask(.writing, [ProcedureStep(WriteTogether(id: id, token: token, actions: actions), to: participants[0].shard)])
  }

  private mutating func written(_ result: StepResult) -> ProcedureRound {
    switch result.metClosedShard ? .draining : result.transaction {
    case .draining: return releaseClaim(then: .yielding([participants[0].shard]))
    case .findings(let findings):
      let answers: [WriteAnswer] = findings.answers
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
    releaseClaim(then: .cancelling(outcome))
  }

  private mutating func releaseClaim(then next: Stage) -> ProcedureRound {
    guard let token = claimedToken else { return ask(next, []) }
    return askHome(.releasing(then: next), ReleaseToken(id: id, token: token))
  }

  /// The child that owns the token has inherited the claim.
  private mutating func released(_ result: StepResult, then next: Stage, _ map: ShardMap) -> ProcedureRound {
    guard result.metClosedShard else { return ask(next, []) }
    home = map.shard(for: homeHash).id
    return releaseClaim(then: next)
  }

  // MARK: Several shards

  private mutating func begin(_ context: ProcedureContext) -> ProcedureRound {
    // Locks that wait for an election would make other clients' requests conflict.
    if let unborn = participants.first(where: { context.isUnborn($0.shard) }) { return wait(for: [unborn.shard]) }
    defer { isFirstAttempt = false }
    tokenQuestion = askToken(context)
    let hashes: [UInt64] = participants.map { actions[$0.positions[0]].write.key.hash }
    let begin: BeginTransaction = BeginTransaction(id: id, token: token, participants: hashes, patienceMs: patienceMs)
    guard isFirstAttempt, let leader = context.leader(of: home) else {
      return askHome(.beginning, begin)
    }
    return ask(.overlapping(leader), [ProcedureStep(begin, to: home)] + prepares)
  }

  private var prepares: [ProcedureStep] {
    let steps = participants.map {
      ProcedureStep(PrepareTransaction(id: id, home: homeHash, actions: $0.part(of: actions)), to: $0.shard)
    }
    return tokenQuestion.map { steps + [$0] } ?? steps
  }

  /// A participant may have asked for the decision before the record existed, and dropped its locks. Only the leader that
  /// answered it knows that. So the begin counts only if the home shard had one leader throughout.
  private mutating func overlapped(_ results: [StepResult], _ leader: NodeInTerm) -> ProcedureRound {
    guard results[0].transaction != nil || results[0].metClosedShard else {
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
    if let sizes = items.repeated {
      Probes.hit(.transactionIsRepeatedByToken)
      return abort(items, then: .cancelling(.transaction(.repeated(sizes: sizes))))
    }
    if let failure = items.failure { return abort(items, then: .cancelling(failure)) }
    guard items.splitting.isEmpty else { return abort(items, then: .yielding(items.splitting)) }
    guard !items.meetsOtherAttempt else { return abort(items, then: .starting) }
    guard zip(actions, items.findings).reduce(0, { $0 + $1.0.bytes($1.1) }) <= TransactionLimits.bytesMax else {
      return abort(items, then: .cancelling(.failed(.invalid(TransactionLimits.tooLarge))))
    }
    let answers: [WriteAnswer] = items.findings.answers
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
    // A home shard that closed without this request has aborted the attempt.
    switch result.metClosedShard ? .aborted : result.transaction {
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
    guard results.allSatisfy({ $0.transaction == .done || $0.metClosedShard }) else {
      return .finish(.failed(.outcomeUnknown))
    }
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
