import Bytes
import Catalog
import DequeModule
import Environment
import Messages

/// The procedures under way. Each of their requests is a call of its own, with a token that no caller uses.
struct RunningProcedures {
  fileprivate struct Run {
    var procedure: any Procedure
    let deadline: Instant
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
  func start(_ procedure: any Procedure, token: UInt64, now: Instant) {
    let deadline: Instant = now + configuration.callTimeout
    procedures.runs[token] = RunningProcedures.Run(procedure: procedure, deadline: deadline)
    procedures.deadlines.append((deadline, token))
    guard catalog.shardMap != nil else { return procedures.unstarted.append(token) }
    procedures.ready.append(token)
    advanceProcedures(now: now)
  }

  func tickProcedures(now: Instant) {
    startWaiting(now: now)
    var overdue: [UInt64] = []
    while let (deadline, token) = procedures.deadlines.first {
      if let run = procedures.runs[token], run.deadline == deadline {
        guard deadline <= now else { break }
        overdue += run.results.indices.map { run.firstStep + UInt64($0) }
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
      } else if run.deadline <= now {
        end(token, .failed(.noLeader(of: .metadata)))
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
        ask(steps, for: token, until: run.deadline, now: now)
      case .finish(let outcome, let afterwards):
        end(token, outcome)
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

  private func end(_ token: UInt64, _ outcome: CallOutcome) {
    procedures.runs[token] = nil
    outcomes.append((token, outcome))
  }
}
