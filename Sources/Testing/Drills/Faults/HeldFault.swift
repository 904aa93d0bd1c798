internal import Admin
internal import Items
internal import Load
public import Losses
internal import Topology

/// The first fault of a drill in a running cluster, for as long as the caller wants it. Nothing is judged.
public struct HeldFault: Sendable {
  private let drill: Drill
  private let cluster: DrilledCluster
  private let faults: FaultLog = FaultLog()

  public init(of whole: Drill, in path: String) async throws {
    var drill: Drill = whole
    drill.timeline = Array(whole.timeline.prefix(1))
    drill.expectations = []
    guard !drill.scans, !drill.floods, !drill.isUpgrade, !drill.killsApplication, drill.instanceFaults.isEmpty else {
      throw DrillError("the fault of \(drill.source) cannot be held; run the drill around a command instead")
    }
    if let disaster = drill.disaster {
      throw DrillError(
        "the fault \(disaster.name) cannot be held, because it needs the drill's own load; run the drill by itself")
    }
    self.drill = drill
    cluster = try await DrilledCluster.existing(path)
    try DrillTargets(try await cluster.view(), in: path).check(drill)
  }

  /// What the fault would destroy. Changes nothing.
  public func losses() async throws -> [Loss] {
    try await DrillLosses(drill: drill).ofFaults(cluster.view(), NodeFiles(of: cluster.folder), in: cluster.folder)
  }

  /// Returns one line of JSON when the fault has been seen in the cluster. Call ``end(_:)`` also if it throws.
  public func begin() async throws -> [UInt8] {
    var view: ClusterView = try await cluster.view()
    let shards: [ShardSeat] = try await ShardSeat.all(in: cluster.folder)
    if let busiest: String = ShardSeat.busiestLeader(of: shards) {
      view.leaders += [String](repeating: busiest, count: shards.count)
    }
    let fault = try drill.timeline[0].fault.resolved(in: view)
    let before: ClusterObservation = try cluster.look()
    // Otherwise the end of this fault would end somebody else's.
    if fault is any OutageFault, fault.absence(in: before) == nil {
      throw DrillError("'\(fault.text)' is in force already")
    }
    try await faults.perform(fault, in: cluster)
    if let gap: String = fault.gap(from: before, to: try cluster.look()) {
      throw DrillError("'\(fault.text)' had no effect: \(gap)")
    }
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.member("drill", drill.source)
    writer.member("fault", fault.text)
    writer.endObject()
    return writer.bytes + [UInt8(ascii: "\n")]
  }

  /// Runs `wait`. Returns a line about the machine if other programs crowded it for most of that time.
  package func watchMachine(during wait: @Sendable () async -> Void) async -> String? {
    // The parent runs the test that wants the fault.
    let machine = MachineWatch(cluster, includesParent: true)
    defer { machine.stop() }
    await wait()
    let samples = machine.noise(origin: .now).samples
    guard samples.count(where: \.isCrowded) * 2 > samples.count else { return nil }
    return MachineSummary(samples).map { "the machine was busy during the fault: \($0.text)" }
  }

  /// Undoes the fault. Waits until the cluster is healthy, unless another fault is in force.
  public func end(_ notes: @escaping @Sendable (String) -> Void) async throws {
    guard await faults.undo(in: cluster, notes) else {
      throw DrillError("the fault could not be undone; see \(cluster.folder.command("status"))")
    }
    try await cluster.waitUnlessBroken("after the fault")
  }
}
