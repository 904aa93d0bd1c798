internal import Environment
internal import Load
internal import Supervisor

/// Carries out a drill's steps, each at its time whatever the others take.
struct Timeline: Sendable {
  private static let lookInterval = Duration.milliseconds(20)

  let steps: [DrillStep]
  let cluster: DrilledCluster
  let faults: FaultLog
  /// Nothing is done: for a self-test, which looks whether that is noticed.
  var isIdle = false
  let notes: @Sendable (String) -> Void

  /// Returns when the last step has ended. Where one fails, or the task is cancelled, the others are broken off, and
  /// `faults` knows what is still broken.
  func run(from start: ContinuousClock.Instant) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for step in steps { group.addTask { try await run(step, from: start) } }
      // One after the other: where one fails, the group ends the others at once.
      while try await group.next() != nil {}
    }
  }

  private func run(_ step: DrillStep, from start: ContinuousClock.Instant) async throws {
    try await Task.sleep(until: start + .nanoseconds(step.at.nanoseconds))
    let hand = FaultHand(cluster: cluster, isIdle: isIdle)
    let work = try FaultWork(step.fault, in: try await cluster.view())
    let before = try cluster.look()
    let began = seconds(since: start)
    let fault = faults.show(work, from: began, late: began - step.at.milliseconds / 1_000)
    try await faults.change {
      try await perform(work, by: hand, at: began)
      faults.prove(fault, before, try cluster.look(), at: seconds(since: start))
    }
    guard let end = work.end, step.duration != nil else {
      // What is done at once, such as a restart, is over now; what stays has no end.
      if work.end == nil { faults.end(fault, at: seconds(since: start)) }
      return
    }
    try await Task.sleep(until: start + .nanoseconds(step.end.nanoseconds))
    faults.beginEnd(fault, try cluster.look())
    let watching = Task { await watch(fault, work, since: start) }
    defer { watching.cancel() }
    try await faults.change {
      try await perform(end, by: hand, at: seconds(since: start))
      faults.end(fault, at: seconds(since: start))
      faults.proveEnd(fault, by: end, try cluster.look(), at: seconds(since: start))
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
