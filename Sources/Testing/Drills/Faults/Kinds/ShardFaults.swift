internal import Admin
internal import Losses
internal import Settings
internal import Synchronization
internal import Topology

/// It changes the shards of the first region, or of the one that an application uses.
protocol ShardFault: DrillFault {
  var region: String? { get set }
  /// Returns when the region has changed.
  func change(_ shards: [ShardSeat], by contact: AdminContact) async throws
  func isShown(from before: [ShardSeat], to after: [ShardSeat]) -> Bool
}

/// The shard faults that the cluster's status has shown, by their texts.
final class ShardChanges: Sendable {
  let counts = Mutex([String: Int]())
}

extension ShardFault {
  mutating func resolveTargets(in view: ClusterView) throws { region = view.region }
  func noteEnd(in damage: inout Damage) { damage.lasting.append("'\(text)' is not undone") }

  func apply(to cluster: DrilledCluster) async throws {
    func seats() async throws -> [ShardSeat] {
      try await ShardSeat.all(in: cluster.folder).filter { $0.region == region }
    }
    let before = try await seats()
    try await OnCancel.abandon { try await change(before, by: AdminContact(cluster.folder, region: region) { _ in }) }
    if isShown(from: before, to: try await seats()) {
      cluster.shardChanges.counts.withLock { $0[text, default: 0] += 1 }
    }
  }

  func gap(from before: ClusterObservation, to after: ClusterObservation) -> String? {
    before.shardChanges[text] == after.shardChanges[text] ? "the shards did not change" : nil
  }
}

struct SplitShards: ShardFault {
  static let name = "split"
  static let keys = [
    SettingKey(
      "shards", .integer(unit: "shards", 2...4_096), default: "twice as many",
      "For split: the widest shards split until the region has so many.")
  ]
  var total: Int?
  var region: String?

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(total: step.has("shards") ? try step.integer("shards") : nil)
  }

  var text: String { "split into \(total.map(String.init) ?? "twice as many") shards" }

  func change(_ shards: [ShardSeat], by contact: AdminContact) async throws {
    _ = try await contact.split(.total(total ?? 2 * shards.count))
  }

  func isShown(from before: [ShardSeat], to after: [ShardSeat]) -> Bool {
    after.count > before.count && after.count >= total ?? 2 * before.count
  }
}

struct ChangeReplication: ShardFault {
  static let name = "replication"
  static let keys = [
    SettingKey(
      "replicas", .integer(unit: "replicas", 1...7), default: "3", "For replication: the new number for each shard.")
  ]
  var replicas: Int
  var region: String?

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    let replicas = try step.integer("replicas")
    guard !replicas.isMultiple(of: 2) else { throw step.refusal(of: "replicas", "takes 1, 3, 5 or 7") }
    return Self(replicas: replicas)
  }

  var text: String { "change the number of replicas to \(replicas)" }

  func losses(of files: NodeFiles, in folder: DataFolder) -> [Loss] {
    [Loss(.delete, "all but \(replicas) of each shard's replicas", .copied("on the nodes that keep one"))]
  }

  func change(_ shards: [ShardSeat], by contact: AdminContact) async throws {
    _ = try await contact.replicate(replicas)
  }

  func isShown(from before: [ShardSeat], to after: [ShardSeat]) -> Bool {
    before.contains { $0.nodes.count != replicas } && after.contains { $0.nodes.count == replicas }
  }
}
