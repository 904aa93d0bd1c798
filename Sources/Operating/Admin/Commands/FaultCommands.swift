internal import Client
internal import Items
public import OS
internal import Supervisor
public import Topology

/// `gantry cluster partition|isolate|delay|rate|loss|heal|clock|disk`: records what is wrong, then tells the processes.
public struct FaultCommands: Sendable {
  let folder: DataFolder

  public init(_ folder: DataFolder) { self.folder = folder }

  public struct Report: Sendable {
    public var text: String
    public var json: String
  }

  /// - Parameters:
  ///   - groups: names with commas, or a region's; nothing passes between two groups.
  ///   - rejects: connections end at once, and new ones are refused.
  public func partition(_ groups: [String], rejects: Bool = false) async throws(CommandError) -> Report {
    try await change(try FaultChange.partition(groups, rejects: rejects, of: try ClusterDescription.ofRunning(folder)))
  }

  /// What `from` sends does not reach `to` any more; each is names with commas, or a region's.
  public func isolate(from: String, to: String) async throws(CommandError) -> Report {
    try await change(try FaultChange.isolate(from: from, to: to, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Every message between two of the groups takes `ms` longer, each way, give or take `jitterMs`; zero: no longer, also
  /// where the topology has it so.
  ///
  /// - Parameter groups: names with commas, or a region's.
  public func delay(_ groups: [String], ms: Int, jitterMs: Int = 0) async throws(CommandError) -> Report {
    try await change(
      try FaultChange.delay(groups, ms: ms, jitterMs: jitterMs, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Of the messages between two of the groups `percent` get lost, each way.
  ///
  /// - Parameter groups: names with commas, or a region's.
  public func loss(_ groups: [String], percent: Double) async throws(CommandError) -> Report {
    try await change(try FaultChange.loss(groups, percent: percent, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Messages between two of the groups get lost if they are longer than `aboveBytes`.
  public func loss(_ groups: [String], aboveBytes: Int) async throws(CommandError) -> Report {
    try await change(try FaultChange.loss(groups, aboveBytes: aboveBytes, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Each process sends at most `mbit` million bits a second to the other groups together.
  public func rate(_ groups: [String], mbit: Double) async throws(CommandError) -> Report {
    try await change(try FaultChange.rate(groups, mbit: mbit, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Sets the wall clocks of processes off; zero: they are right again.
  ///
  /// - Parameter names: with commas, or a region's.
  public func clock(_ names: String, offsetMs: Int) async throws(CommandError) -> Report {
    try await change(try FaultChange.clock(names, offsetMs: offsetMs, of: try ClusterDescription.ofRunning(folder)))
  }

  /// Makes the disks of nodes full, slow, both, or whole again.
  ///
  /// - Parameters:
  ///   - names: with commas.
  ///   - syncDelayMs: by how much each sync takes longer.
  public func disk(_ names: String, isFull: Bool = false, syncDelayMs: Int = 0) async throws(CommandError) -> Report {
    let cluster = try ClusterDescription.ofRunning(folder)
    return try await change(try FaultChange.disk(names, isFull: isFull, syncDelayMs: syncDelayMs, of: cluster))
  }

  /// Ends every cut, delay, rate and loss that a command made. What the topology says of links stays, and so do clocks and disks.
  public func heal() async throws(CommandError) -> Report {
    _ = try ClusterDescription.ofRunning(folder)
    return try await change(.heal)
  }

  func change(_ change: FaultChange) async throws(CommandError) -> Report { try await self.change([change]) }

  package func change(_ changes: [FaultChange]) async throws(CommandError) -> Report {
    for change in changes {
      switch try ControlClient.ask(ControlRequest(change), folder) {
      case .done: break
      case .failed(let reason): throw CommandError(reason)
      case nil: try recordAlone(change)
      }
    }
    let (faults, paused) = try await HTTPClient.during { (http) async throws(CommandError) in
      try await FaultDelivery(folder: folder, http: http).settle()
    }
    return report(changes, faults, paused: paused)
  }

  /// Without a supervisor: as it would have done it.
  private func recordAlone(_ change: FaultChange) throws(CommandError) {
    guard let held = try folder.lock() else {
      throw CommandError("the supervisor of \(folder.path) is starting or stopping; try again")
    }
    defer { FileLock.release(held) }
    var description = try ClusterDescription.ofRunning(folder)
    description.faults.apply(change)
    try description.save(folder)
  }

  private func report(_ changes: [FaultChange], _ faults: ClusterFaults, paused: [String]) -> Report {
    var text = Self.text(changes, faults)
    let cluster = try? ClusterDescription.load(folder)
    if let exception = changes.lazy.compactMap({ change in cluster.flatMap(change.exception) }).first {
      text += "\n\(exception)"
    }
    for name in paused { text += "\n\(name) is paused and gets the change when it resumes" }
    let json = JSONValue.members(["faults": faults.json, "paused": .array(paused.map { .text($0) })])
    return Report(text: text, json: json.compact + "\n")
  }

  /// What works again, then what is still broken.
  static func text(_ changes: [FaultChange], _ faults: ClusterFaults) -> String {
    let repairs = changes.compactMap(\.repair)
    guard !repairs.isEmpty else { return faults.isEmpty ? "all links are restored" : faults.text }
    var text = repairs.joined(separator: "; ")
    if changes.contains(.heal), !faults.links.isEmpty { text += "; the delays and losses of the topology stay" }
    return faults.isEmpty ? text : "\(text)\nStill: \(faults.text)"
  }
}
