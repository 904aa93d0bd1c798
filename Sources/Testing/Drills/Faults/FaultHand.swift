internal import Admin
internal import Losses
internal import OS

/// Does to a cluster what a fault asks for, by the same means as the cluster commands.
///
/// Where the task is cancelled, a change that is under way is still made; further ones are not begun. Nodes that come or go
/// take their time, and are waited for later (``MemberSteps``).
struct FaultHand: Sendable {
  private static let wholeTimeout = Duration.seconds(60)

  let cluster: DrilledCluster
  /// It does nothing.
  var isIdle = false

  func perform(_ work: FaultWork) async throws {
    try Task.checkCancellation()
    if isIdle { return }
    switch work {
    case .kill(let names): try await eachAtOnce(names) { _ = try $0.kill() }
    case .stop(let names): try await eachAtOnce(names) { _ = try $0.stop() }
    case .start(let names): try await start(names)
    case .pause(let names): try await eachAtOnce(names) { _ = try $0.pause() }
    case .resume(let names): try await resume(names)
    case .restart(let names): try await restart(names)
    case .corrupt(let names, let file): try await rewrite(names) { try FileDamage.corrupt(file, in: $0) }
    // As where a machine is replaced; the node makes the folder anew.
    case .wipe(let names): try await rewrite(names) { try Files.removeTree($0) }
    case .add(let names): for name in names { try await change { try await $0.add(name) } }
    case .drain(let names): try await drain(names)
    case .replace(let names): for name in names { try await change { try await $0.replace(name) } }
    case .partition, .isolate, .delay, .loss, .heal: try await changeLinks(work)
    case .clock, .fullDisk, .slowDisk, .wholeDisk: try await changeMachine(work)
    case .detach(let names): for name in names { try await cluster.standby.detach(name, in: cluster.folder) }
    case .promote(let names): for name in names { try await cluster.standby.promote(name, in: cluster.folder) }
    case .errors(let rule): try await Unbroken.finish { try await cluster.rules.add(rule, in: cluster.folder) }
    case .endErrors(let rule): try await Unbroken.finish { try await cluster.rules.end(rule, in: cluster.folder) }
    case .rotate(let secret, let seconds):
      try await Unbroken.finish {
        try await secret.replace(in: cluster.folder, overlapSeconds: seconds, forgets: cluster.isOwn)
      }
    case .disaster(let disaster, _): try await cluster.restore.strike(disaster, in: cluster)
    case .scan(let count): cluster.readers.read(count, of: try await cluster.view())
    }
  }

  private func changeLinks(_ work: FaultWork) async throws {
    let commands = FaultCommands(cluster.folder)
    try await Unbroken.finish {
      switch work {
      case .partition(let groups): _ = try await commands.partition(groups.map(word))
      case .isolate(let senders, let receivers):
        _ = try await commands.isolate(from: word(senders), to: word(receivers))
      case .delay(let groups, let ms, let jitterMs):
        _ = try await commands.delay(groups.map(word), ms: ms, jitterMs: jitterMs)
      case .loss(let groups, let percent): _ = try await commands.loss(groups.map(word), percent: percent)
      case .heal: _ = try await commands.heal()
      default: fatalError("A fault of links is one of these.")
      }
    }
  }

  private func changeMachine(_ work: FaultWork) async throws {
    let commands = FaultCommands(cluster.folder)
    try await Unbroken.finish {
      switch work {
      case .clock(let names, let offsetMs): _ = try await commands.clock(word(names), offsetMs: offsetMs)
      case .fullDisk(let names): _ = try await commands.disk(word(names), isFull: true)
      case .slowDisk(let names, let ms): _ = try await commands.disk(word(names), syncDelayMs: ms)
      case .wholeDisk(let names): _ = try await commands.disk(word(names))
      default: fatalError("A fault of clocks and disks is one of these.")
      }
    }
  }

  private func change(_ step: @escaping MemberSteps.Step) async throws {
    try await cluster.members.run(in: cluster.folder, step)
  }

  /// One after the other. What another step began, or broke, has to be over: the command would be refused.
  private func drain(_ names: [String]) async throws {
    for name in names {
      try await waitUntilWhole("before \(name) is drained")
      try await change { try await $0.drain(name) }
    }
  }

  private func word(_ names: [String]) -> String { names.joined(separator: ",") }

  private func eachAtOnce(
    _ names: [String], _ body: @escaping @Sendable (ProcessCommands) async throws -> Void
  ) async throws {
    let commands = try names.map { (name) throws(CommandError) in try ProcessCommands(cluster.folder, name) }
    try await Unbroken.finish {
      try await withThrowingTaskGroup(of: Void.self) { group in
        for command in commands { group.addTask { try await body(command) } }
        try await group.waitForAll()
      }
    }
  }

  /// Processes that go on are told of faults. Where there is none to tell of, one that is too busy to listen, as after an
  /// outage, is no failure.
  private func resume(_ names: [String]) async throws {
    do {
      try await eachAtOnce(names) { _ = try await $0.resume() }
    } catch {
      let condition = try cluster.look().cluster
      let isDone = names.allSatisfy { !condition.isDown($0) && !condition.isPaused($0) }
      guard isDone, condition.faultText.isEmpty else { throw error }
    }
  }

  /// One after the other, as an upgrade goes: the next one when the cluster is whole.
  private func restart(_ names: [String]) async throws {
    for name in names {
      let command = try ProcessCommands(cluster.folder, name)
      try Task.checkCancellation()
      try await Unbroken.finish {
        _ = try command.stop()
        _ = try await command.start()
      }
      try await waitUntilWhole("after the restart of \(name)")
    }
  }

  func waitUntilWhole(_ when: String) async throws {
    let deadline = ContinuousClock.now + Self.wholeTimeout
    while true {
      let obstacles = try await cluster.view().obstacles
      if obstacles.isEmpty { return }
      guard ContinuousClock.now < deadline else {
        throw DrillError("\(when) the cluster did not recover: \(obstacles[0])")
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  /// Does not wait while somebody else's fault is in force.
  func waitUnlessBroken(_ when: String) async throws {
    let now: ClusterCondition = try cluster.look().cluster
    guard now.faultText.isEmpty, !now.hasOutage else { return }
    try await waitUntilWhole(when)
  }

  /// Changes the files of processes that are all dead meanwhile.
  private func rewrite(_ names: [String], _ change: (String) throws -> Void) async throws {
    // An earlier step may have cost replicas that are not rebuilt yet.
    if !cluster.isOwn {
      let loss = try await NodeFiles(of: cluster.folder).loss(.overwrite, of: names, advice: DrillLosses.advice)
      if let advice = loss.advice { throw DrillError("\(loss.what) are spared: \(advice)") }
    }
    let folders = try await cluster.view().processes.reduce(into: [:]) { $0[$1.name] = $1.dataDir }
    try await eachAtOnce(names) { _ = try $0.kill() }
    for name in names {
      guard let folder = folders[name] else { throw DrillError("\(name) has no files") }
      try change(folder)
    }
    try await start(names)
  }

  /// Returns when the processes run. Whether they serve is seen by clients, and by how long the cluster takes to be whole.
  private func start(_ names: [String]) async throws {
    try await eachAtOnce(names) { _ = try await $0.start(until: .running) }
  }
}
