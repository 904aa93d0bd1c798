internal import Admin
internal import OS
internal import Topology

/// What faults share. They use the same means as the cluster commands.
extension DrilledCluster {
  private static let wholeTimeout = Duration.seconds(60)

  /// Records a change of links, clocks or disks, and returns when the running processes obey it.
  func change(_ make: (ClusterDescription) throws -> [FaultChange]) async throws {
    let changes = try make(ClusterDescription.ofRunning(folder))
    _ = try await OnCancel.finish { try await FaultCommands(folder).change(changes) }
  }

  func eachAtOnce(
    _ names: [String], _ body: @escaping @Sendable (ProcessCommands) async throws -> Void
  ) async throws {
    let commands = try names.map { (name) throws(CommandError) in try ProcessCommands(folder, name) }
    try await OnCancel.finish {
      try await withThrowingTaskGroup(of: Void.self) { group in
        for command in commands { group.addTask { try await body(command) } }
        try await group.waitForAll()
      }
    }
  }

  func waitUntilWhole(_ when: String) async throws {
    let deadline = ContinuousClock.now + Self.wholeTimeout
    while true {
      let obstacles = try await view().obstacles
      if obstacles.isEmpty { return }
      guard ContinuousClock.now < deadline else {
        throw DrillError("\(when) the cluster did not recover: \(obstacles[0])")
      }
      try await TaskTimer.sleep(for: .milliseconds(50))
    }
  }

  /// Does not wait while somebody else's fault is in force.
  func waitUnlessBroken(_ when: String) async throws {
    let now: ClusterCondition = try look().cluster
    guard now.faultText.isEmpty, !now.hasOutage else { return }
    try await waitUntilWhole(when)
  }
}
