import Bytes
import Catalog
import DequeModule
import Environment
import Messages

/// The procedures under way. Each of their requests is a call of its own, with a token that no caller uses.
struct RunningProcedures {
  fileprivate struct Run {
    var procedure: any Procedure
    /// The call that it serves.
    let call: PendingCall
    /// The token of the round's first request. The others follow it.
    var firstStep: UInt64 = 0
    /// One for each request of the round. A request counts as failed until it ends.
    var results: [StepResult] = []
    /// How many requests of the round have not ended.
    var openCount: Int = 0

    mutating func beginRound(of count: Int, from step: UInt64) {
      firstStep = step
      results.removeAll(keepingCapacity: true)
      results += repeatElement(.failed(.outcomeUnknown), count: count)
      openCount = count
    }
  }

  /// By the caller's token.
  fileprivate var runs: [UInt64: Run] = [:]
  fileprivate var deadlines: Deque<(at: Instant, token: UInt64)> = []
  /// When runs stop counting in their windows.
  fileprivate var charges: Deque<(endsAt: Instant, token: UInt64)> = []
  /// Runs that wait for the first shard map.
  fileprivate var unstarted: [UInt64] = []
  /// Runs whose round is complete.
  fileprivate var ready: Deque<UInt64> = []
  /// The run that waits for each request.
  fileprivate var owners: [UInt64: UInt64] = [:]
  fileprivate var nextStep: UInt64 = RunningProcedures.stepTokensStart
  fileprivate var number: UInt64 = 0

  static let stepTokensStart: UInt64 = 1 << 63

  var unstartedCount: Int { unstarted.count }

  func owner(of step: UInt64) -> UInt64? { owners[step] }

  mutating func stepEnded(_ step: UInt64, _ outcome: CallOutcome) {
    guard let token = owners.removeValue(forKey: step), let place = runs.index(forKey: token) else { return }
    let result: StepResult =
      switch outcome {
      case .step(let answer, let sender): .answered(answer, by: sender)
      case .failed(let failure): .failed(failure)
      default: .failed(.outcomeUnknown)
      }
    let position: Int = Int(step - runs.values[place].firstStep)
    runs.values[place].results[position] = result
    runs.values[place].openCount -= 1
    if runs.values[place].openCount == 0 { ready.append(token) }
  }
}

extension Coordinator {
  /// A transaction waits before its first round, because its later ones hold locks that others wait for.
  ///
  /// - Parameter turn: the window that lets the call through after it has queued.
  func admit(_ procedure: any Procedure, of call: PendingCall, turn: Int?, now: Instant) {
    if turn == nil { procedures.deadlines.append((call.deadline, call.token)) }
    if let key = procedure.load?.key, let shard = catalog.shardMap?.shard(for: key.hash).id,
      let leader = leaders[shard], leader.isCertain
    {
      call.shard = shard
      let charge = charge(for: call, to: leader.node)
      guard admits(call, charge, turn: turn, now: now) else { return }
      begin(charge, for: call)
      // A transaction that waits for another shard's election must not keep this link's calls waiting.
      procedures.charges.append((now + configuration.attemptTimeout, call.token))
    }
    start(procedure, of: call, now: now)
  }

  private func start(_ procedure: any Procedure, of call: PendingCall, now: Instant) {
    let token = call.token
    calls[token] = nil
    procedures.runs[token] = RunningProcedures.Run(procedure: procedure, call: call)
    guard catalog.shardMap != nil else { return procedures.unstarted.append(token) }
    procedures.ready.append(token)
    advanceProcedures(now: now)
  }

  func tickProcedures(now: Instant) {
    startWaiting(now: now)
    while let (endsAt, token) = procedures.charges.first, endsAt <= now {
      if let run = procedures.runs[token] { endCharge(of: run.call) }
      procedures.charges.removeFirst()
    }
    var overdue: [UInt64] = []
    while let (deadline, token) = procedures.deadlines.first {
      let run = procedures.runs[token]
      if (run?.call ?? calls[token])?.deadline == deadline {
        guard deadline <= now else { break }
        if let run { overdue += run.results.indices.map { run.firstStep + UInt64($0) } }
      }
      procedures.deadlines.removeFirst()
    }
    expire(overdue)
    advanceProcedures(now: now)
  }

  private func startWaiting(now: Instant) {
    for token in exchange(&procedures.unstarted, with: []) {
      guard let run = procedures.runs[token] else { continue }
      if catalog.shardMap != nil {
        procedures.ready.append(token)
      } else if run.call.deadline <= now {
        end(run, .failed(.noLeader(of: .metadata)), now: now)
      } else {
        procedures.unstarted.append(token)
      }
    }
  }

  /// Starts the next round of every procedure whose round is complete.
  func advanceProcedures(now: Instant) {
    guard !procedures.ready.isEmpty, let map = catalog.shardMap else { return }
    var context: ProcedureContext = ProcedureContext(coordinator: self, map: map, number: procedures.number)
    while let token = procedures.ready.popFirst(), var run = procedures.runs.removeValue(forKey: token) {
      switch run.procedure.next(after: run.results, &context) {
      case .ask(let steps):
        run.beginRound(of: steps.count, from: procedures.nextStep)
        procedures.runs[token] = run
        ask(steps, for: token, until: run.call.deadline, now: now)
      case .finish(let outcome, let afterwards):
        end(run, outcome, now: now)
        for step in afterwards { submit(.step(step), token: takeStepToken(), now: now) }
      }
    }
    procedures.number = context.number
  }

  private func ask(_ steps: [ProcedureStep], for token: UInt64, until deadline: Instant, now: Instant) {
    if steps.isEmpty { procedures.ready.append(token) }
    for step in steps {
      let own: UInt64 = takeStepToken()
      procedures.owners[own] = token
      calls[own] = PendingCall(token: own, call: .step(step), deadline: deadline, stage: .single, shard: step.shard)
      if deadline <= now { expire(own) } else { send(own, now: now) }
    }
  }

  private func takeStepToken() -> UInt64 {
    defer { procedures.nextStep += 1 }
    return procedures.nextStep
  }

  private func end(_ run: RunningProcedures.Run, _ outcome: CallOutcome, now: Instant) {
    if case .transaction(let ended) = outcome { noteAnswer(to: run.call, bytes: ended.itemBytes, now: now) }
    endCharge(of: run.call)
    procedures.runs[run.call.token] = nil
    outcomes.append((run.call.token, outcome))
  }
}
