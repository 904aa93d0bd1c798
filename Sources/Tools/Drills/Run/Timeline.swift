internal import Environment
internal import Load
internal import Supervisor

/// Carries out a drill's steps, each at its time whatever the others take.
struct Timeline: Sendable {
  private static let lookInterval = Duration.milliseconds(20)
  private static let extensionMax: Span = .seconds(5)

  let steps: [DrillStep]
  let cluster: DrilledCluster
  let faults: FaultLog
  /// Nothing is done: for a self-test, which looks whether that is noticed.
  var isIdle = false
  /// Around a command: chooses the moment and the target by what the application calls.
  var aim: ApplicationAim?
  let notes: @Sendable (String) -> Void

  /// Returns when the last step has ended. Where one fails, or the task is cancelled, the others are broken off, and
  /// `faults` knows what is still broken.
  func run(from start: ContinuousClock.Instant) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for place in steps.indices { group.addTask { try await run(place, from: start) } }
      // One after the other: where one fails, the group ends the others at once.
      while try await group.next() != nil {}
    }
  }

  private var hand: FaultHand { FaultHand(cluster: cluster, isIdle: isIdle) }

  private func run(_ place: Int, from start: ContinuousClock.Instant) async throws {
    var step: DrillStep = steps[place]
    try await Task.sleep(until: start + .nanoseconds(step.at.nanoseconds))
    let leeway: Span = aim == nil ? .zero : ApplicationAim.leeway(of: place, in: steps)
    try await aim?.awaitCall(within: leeway)
    let (fault, work): (Int, FaultWork) = try await begin(&step, leeway: leeway, since: start)
    guard let end: FaultWork = work.end else {
      // What is done at once, such as a restart, is over now.
      faults.end(fault, at: seconds(since: start))
      return await noteRecovery(fault, work, since: start)
    }
    guard let length: Span = step.duration else { return }
    // The duration counts from now, when the fault is in force, as far as the next step leaves room for that.
    let limit: Span = max(step.end, Self.latestEnd(of: place, in: steps, healsLinks: end == .heal))
    let due: ContinuousClock.Instant = min(
      .now + .nanoseconds(length.nanoseconds), start + .nanoseconds(limit.nanoseconds))
    let latest: ContinuousClock.Instant = start + .nanoseconds((steps[place].end + leeway).nanoseconds)
    try await aim?.hold(until: due, length: length, latest: latest)
    try await Task.sleep(until: due)
    try await finish(fault, work, by: end, since: start)
  }

  /// When a late step must end, so that the order of all steps stays: three quarters of the way to the next start or end.
  ///
  /// - Parameter healsLinks: its end ends all faults of links, so it must stay together with ends at the same time.
  static func latestEnd(of place: Int, in steps: [DrillStep], healsLinks: Bool) -> Span {
    let end: Span = steps[place].end
    let others: [DrillStep] = steps.indices.filter { $0 != place }.map { steps[$0] }
    let next: [Span] =
      others.map(\.at).filter { $0 >= end } + others.map(\.end).filter { $0 > end || healsLinks && $0 == end }
    let room: UInt64 = next.min().map { ($0.nanoseconds - end.nanoseconds) / 4 * 3 } ?? .max
    return end + min(Span(nanoseconds: room), Self.extensionMax)
  }

  /// Returns the fault's place in the log, and what was done. Moves the step to its real start, within the leeway.
  private func begin(_ step: inout DrillStep, leeway: Span, since start: ContinuousClock.Instant) async throws -> (
    Int, FaultWork
  ) {
    let aimed: (work: FaultWork, routes: CallRoutes)? = try await aim?.choose(step.fault)
    let work: FaultWork = if let aimed { aimed.work } else { try FaultWork(step.fault, in: try await cluster.view()) }
    let before: FaultSight = try cluster.look()
    let began: Double = seconds(since: start)
    step.at = min(step.at + leeway, Span(nanoseconds: UInt64(began * 1e9)))
    let fault: Int = faults.show(work, from: began, late: began - step.at.milliseconds / 1_000)
    faults.note(fault) { $0.routes = aimed?.routes }
    try await faults.change {
      try await perform(work, by: hand, at: began)
      faults.prove(fault, before, try cluster.look(), at: seconds(since: start))
    }
    return (fault, work)
  }

  private func finish(_ fault: Int, _ work: FaultWork, by end: FaultWork, since start: ContinuousClock.Instant)
    async throws
  {
    faults.beginEnd(fault, try cluster.look())
    faults.note(fault) { $0.easedSeconds = seconds(since: start) }
    let watching: Task<Void, Never> = Task { await watch(fault, work, since: start) }
    defer { watching.cancel() }
    try await faults.change {
      try await perform(end, by: hand, at: seconds(since: start))
      faults.end(fault, at: seconds(since: start))
      faults.proveEnd(fault, by: end, try cluster.look(), at: seconds(since: start))
    }
    if case .errors(let rule) = work { faults.note(fault) { $0.changedCalls = cluster.rules.changedCalls(of: rule) } }
  }

  /// An application can meet the loss of a node's data until the node has it again.
  private func noteRecovery(_ fault: Int, _ work: FaultWork, since start: ContinuousClock.Instant) async {
    switch work {
    case .corrupt where aim != nil, .wipe where aim != nil:
      try? await hand.waitUntilWhole("after '\(work.text)'")
      faults.note(fault) { $0.easedSeconds = seconds(since: start) }
    default: break
    }
  }

  /// Notes when processes go on: the step that ends their fault returns later, when all are told of other faults. What ends
  /// those returns when it is obeyed.
  private func watch(_ fault: Int, _ work: FaultWork, since start: ContinuousClock.Instant) async {
    while work.stopsProcesses, !Task.isCancelled {
      if let sight = try? cluster.look(), work.absence(in: sight) != nil {
        return faults.end(fault, at: seconds(since: start))
      }
      try? await Task.sleep(for: Self.lookInterval)
    }
  }

  private func perform(_ work: FaultWork, by hand: FaultHand, at seconds: Double) async throws {
    notes("\(Clocks.shown(seconds))  \(work.text)")
    do {
      try await faults.perform(work, by: hand)
    } catch let error as CancellationError {
      throw error
    } catch {
      throw DrillError("\(Decimals.fixed(seconds, 1)) s after the load began, '\(work.text)' failed: \(error)")
    }
  }

  private func seconds(since start: ContinuousClock.Instant) -> Double { Clocks.seconds(ContinuousClock.now - start) }
}
