internal import CallAnalysis
internal import Environment
internal import OS
internal import ReportKit
internal import Synchronization

/// Carries out the faults of single instances, and notes what proves them.
final class InstanceSteps: Sendable {
  /// What a step has shown. With a gap it proves nothing.
  private struct Proof {
    var gap: String?
    var facts: [String] = []
  }

  /// A shifted clock goes together with any other fault.
  private struct Claim: Hashable {
    var instance: Int
    var isOfClock: Bool
  }

  /// After a takeover, the new holder gets so long to write the item that the former one was about to write.
  private static let newHolderSeconds = 3.0
  /// A waiter with a shifted clock gets so long to take the lease. Much longer would let short leases expire anyway.
  private static let theftSeconds = 1.0
  /// Calls that were sent before a pause or a kill have arrived by then.
  private static let lastCalls = Duration.milliseconds(500)
  /// A signature has whole seconds, and takes some time to arrive.
  private static let clockToleranceSeconds = 2
  private static let noTakeover =
    "no other instance took the lease; raise the step's 'duration' above the lease's length, "
    + "or aim at an instance's number if you mean a short hiccup"

  let aim: InstanceAim
  private let course: ApplicationCourse
  private let origin: ContinuousClock.Instant
  private let claims = Mutex<Set<Claim>>([])

  init(_ course: ApplicationCourse, since origin: ContinuousClock.Instant) {
    self.course = course
    self.origin = origin
    aim = InstanceAim(course.endpoint, course.drill.application, since: origin)
  }

  private var endpoint: ApplicationEndpoint { course.endpoint }
  private var seconds: Double { Clocks.seconds(.now - origin) }

  /// - Parameter duration: nil for a restart, and for an instance that stays down.
  func carryOut(_ planned: InstanceFault, for duration: Span?) async throws {
    func claim(_ instance: Int) -> Claim { Claim(instance: instance, isOfClock: planned.shiftsClock) }
    let choice: InstanceAim.Choice
    do {
      choice = try await aim.choose(for: planned) { instance in !claims.withLock { $0.contains(claim(instance)) } }
    } catch let error as InstanceAim.NoTarget {
      return end(begin(planned), Proof(gap: error.reason))
    }
    guard claims.withLock({ $0.insert(claim(choice.instance)).inserted }) else {
      if planned.shiftsClock, let write = choice.write { await endpoint.setPassage(of: write.instance, to: .open) }
      return end(begin(planned), Proof(gap: "another step struck the same instance at the same time"))
    }
    var fault = planned
    fault.instance = choice.instance
    let place = begin(fault)
    let proof = try await strike(choice, with: fault, for: duration)
    let staysDown = duration == nil && fault.effect != .restart
    end(place, proof, isOver: !staysDown)
    guard !staysDown else { return }
    claims.withLock { _ = $0.remove(claim(choice.instance)) }
    course.notes("\(Clocks.shown(seconds))  '\(fault.text)' is over")
  }

  private func begin(_ fault: InstanceFault) -> Int {
    course.notes("\(Clocks.shown(seconds))  \(fault.text)")
    return course.faults.show(fault, from: seconds)
  }

  private func end(_ place: Int, _ proof: Proof, isOver: Bool = true) {
    course.faults.note(place) { fault in
      fault.band.gap = proof.gap
      if proof.gap == nil { fault.band.use = proof.facts.joined(separator: "; ") }
    }
    if isOver { course.faults.end(place, at: seconds) }
  }

  private func strike(_ choice: InstanceAim.Choice, with fault: InstanceFault, for duration: Span?) async throws
    -> Proof
  {
    let began = seconds
    let instance = course.instances[choice.instance - 1]
    func last(_ look: () async -> Void = {}) async throws {
      try await self.last(fault, choice, from: began, for: duration ?? .zero, look)
    }
    var proof: Proof =
      switch fault.effect {
      case .pause: try await pause(instance, choice) { try await last() }
      case .cut(let rejects): try await cut(instance, choice, rejects: rejects) { try await last() }
      case .clock(let offsetMs): try await shift(instance, beside: choice.write, byMs: offsetMs, during: last)
      case .kill, .stop, .restart:
        try await end(instance, choice, by: fault.effect, staysDown: duration == nil && fault.effect != .restart) {
          try await last()
        }
      }
    guard fault.target == .holder else { return proof }
    if let time = await aim.leases.takeover(from: choice.instance, holdingAt: began) {
      proof.facts.append("another instance took the lease after \(Decimals.fixed(time - began, 1)) s")
    } else if fault.needsTakeover, duration != nil {
      proof.gap = proof.gap ?? Self.noTakeover
    } else {
      proof.facts.append("no other instance took the lease meanwhile")
    }
    return proof
  }

  /// Returns when the fault is to end.
  private func last(
    _ fault: InstanceFault, _ choice: InstanceAim.Choice, from began: Double, for duration: Span,
    _ look: () async -> Void
  ) async throws {
    let deadline = ContinuousClock.now + .nanoseconds(duration.nanoseconds)
    while .now < deadline {
      try await TaskTimer.sleep(until: min(deadline, .now + InstanceAim.leaseLookInterval))
      await look()
      guard fault.endsAtTakeover else { continue }
      let history = await aim.leases
      guard let takeover = history.takeover(from: choice.instance, holdingAt: began) else { continue }
      let hasWritten = choice.write.map { history.hasWritten($0, after: takeover) } ?? false
      if hasWritten || seconds > takeover + Self.newHolderSeconds { return }
    }
  }

  /// A process in a container is no child of the command, and feels none of its signals.
  private func gapUnlessSilent(_ instance: CommandInstance, during last: () async throws -> Void) async throws
    -> String?
  {
    let earlier = Task { [endpoint] in
      try await TaskTimer.sleep(for: Self.lastCalls)
      return await endpoint.activity(of: instance.number).calls
    }
    defer { earlier.cancel() }
    try await last()
    earlier.cancel()
    guard let calls = try? await earlier.value, await endpoint.activity(of: instance.number).calls > calls else {
      return nil
    }
    return "the instance went on calling, so its work is done by a process that the command did not start"
  }

  private func pause(_ instance: CommandInstance, _ choice: InstanceAim.Choice, during last: () async throws -> Void)
    async throws -> Proof
  {
    await endpoint.setPassage(of: instance.number, to: .held)
    defer { instance.running.resume() }
    var proof = Proof(facts: [choice.write.map { "its \($0.text) waited until the end" } ?? "it stood still"])
    if try await instance.running.pause() {
      proof.gap = try await gapUnlessSilent(instance, during: last)
    } else {
      proof.gap = "its processes had ended, or could not be stopped"
    }
    if choice.hasMissedWrite { proof.gap = "no holder made a write under the lease for 30 s" }
    await endpoint.setPassage(of: instance.number, to: .open)
    return proof
  }

  private func cut(
    _ instance: CommandInstance, _ choice: InstanceAim.Choice, rejects: Bool, during last: () async throws -> Void
  ) async throws -> Proof {
    let before = await endpoint.activity(of: instance.number)
    await endpoint.setPassage(of: instance.number, to: rejects ? .rejected : .held)
    try await last()
    let calls = await endpoint.activity(of: instance.number).calls - before.calls + before.waitingCalls
    await endpoint.setPassage(of: instance.number, to: .open)
    let fact = "\(ApplicationReport.counted(calls, "call")) \(rejects ? "failed" : "waited")"
    return Proof(gap: calls > 0 ? nil : "the instance read and wrote nothing meanwhile", facts: [fact])
  }

  /// Lets the holder's write go on when its lease has been taken, or soon anyway.
  private func deliver(_ write: CaughtWrite, heldSince began: Double) async throws {
    while seconds < began + Self.theftSeconds, await aim.leases.takeover(from: write.instance, holdingAt: began) == nil
    {
      try await TaskTimer.sleep(for: InstanceAim.leaseLookInterval)
    }
    await endpoint.setPassage(of: write.instance, to: .open)
  }

  private func shift(
    _ instance: CommandInstance, beside write: CaughtWrite?, byMs offsetMs: Int,
    during last: (() async -> Void) async throws -> Void
  ) async throws -> Proof {
    let began = seconds
    let isSet = instance.clock?.set(offsetMs: offsetMs) == true
    defer { _ = instance.clock?.set(offsetMs: 0) }
    if let write { try await deliver(write, heldSince: began) }
    guard isSet else { return Proof(gap: "libfaketime is not installed, or LD_PRELOAD has it already") }
    let before = await endpoint.activity(of: instance.number).calls
    var hasObeyed = false
    try await last {
      guard let seen = await endpoint.activity(of: instance.number).clockOffsetSeconds else { return }
      hasObeyed = hasObeyed || abs(seen - offsetMs / 1_000) <= Self.clockToleranceSeconds
    }
    if hasObeyed { return Proof(facts: ["its calls were signed with the shifted time"]) }
    let hasCalled = await endpoint.activity(of: instance.number).calls > before
    return Proof(
      gap: hasCalled
        ? "its calls kept the real time, so the program does not obey libfaketime (Go programs do not)"
        : "the instance read and wrote nothing meanwhile")
  }

  private func end(
    _ instance: CommandInstance, _ choice: InstanceAim.Choice, by effect: InstanceFault.Effect, staysDown: Bool,
    during last: () async throws -> Void
  ) async throws -> Proof {
    let isAbrupt = effect == .kill
    instance.running.isDown = true
    defer { instance.running.isDown = staysDown }
    // A program that is asked to end may finish its write and release its lease.
    if !isAbrupt { await endpoint.setPassage(of: instance.number, to: .open) }
    let hasEnded = await instance.running.end(abruptly: isAbrupt)
    await endpoint.dropCalls(of: instance.number)
    await endpoint.setPassage(of: instance.number, to: .open)
    guard hasEnded else { return Proof(gap: "the command had just ended by itself") }
    let moment = choice.write.map { " at its \($0.text)" } ?? ""
    return Proof(
      gap: try await gapUnlessSilent(instance, during: last),
      facts: ["it got \(isAbrupt ? "SIGKILL" : "SIGTERM")\(moment)"])
  }
}
