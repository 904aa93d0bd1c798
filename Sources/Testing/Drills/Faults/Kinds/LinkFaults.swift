internal import Admin
internal import Load
internal import ReportKit
internal import Settings
internal import Topology

/// Nothing passes between the groups.
struct Partition: GroupFault {
  static let name = "partition"
  static let keys = [groupsKey]
  var groups: [[String]]

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self(groups: try step.groups()) }

  var text: String { "partition \(groupList)" }
  var cutsLinks: Bool { true }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.change { [try .partition(words, of: $0)] } }
  func absence(in seen: ClusterObservation) -> String? { firstLink(that: "arrives", unless: seen.cluster.isCut) }
}

/// Cuts links in one direction.
struct Isolate: NetworkFault {
  static let name = "isolate"
  static let keys = [
    SettingKey("from", .text("a target"), default: "leader", "For isolate: the senders."),
    SettingKey("to", .text("a target"), default: "others", "For isolate: the receivers."),
  ]
  var from: [String]
  var to: [String]

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(from: try step.target("from"), to: try step.target("to"))
  }

  var text: String { "nothing from \(from.joined(separator: ", ")) reaches \(to.joined(separator: ", "))" }
  var cutsLinks: Bool { true }
  var links: [DirectedLink] { DirectedLink.all(from: from, to: to) }
  var targets: [(key: String, DrillTarget)] { [("from", DrillTarget(from)), ("to", DrillTarget(to))] }
  func absence(in seen: ClusterObservation) -> String? { firstLink(that: "arrives", unless: seen.cluster.isCut) }

  mutating func resolveTargets(in view: ClusterView) throws {
    from = try DrillTarget(from).names(in: view)
    to = try DrillTarget(to).names(in: view, besides: from)
  }

  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change {
      try FaultChange.isolate(from: from.joined(separator: ","), to: to.joined(separator: ","), of: $0)
    }
  }
}

/// Every message between the groups takes longer, each way.
struct DelayMessages: GroupFault {
  static let name = "delay"
  static let delayKey = SettingKey(
    "delay", .text("a time such as 50ms"), default: "100ms",
    "For delay: time added to each message, each way. For slow-disk: time added to each sync.")
  static let keys = [
    groupsKey, delayKey,
    SettingKey("jitter", .text("a time such as 5ms"), default: "0ms", "By how much a message's delay may differ."),
  ]
  var groups: [[String]]
  var ms: Int
  var jitterMs: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(groups: try step.groups(), ms: try step.milliseconds("delay"), jitterMs: try step.milliseconds("jitter"))
  }

  var text: String { "\(ms) ms between \(groupList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .delay(words, ms: ms, jitterMs: jitterMs, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    firstLink(that: "does not have the requested delay") {
      seen.cluster.isDelayed(from: $0, to: $1, ms: ms, jitterMs: jitterMs)
    }
  }
}

/// A share of the messages between the groups gets lost, each way.
struct DropMessages: GroupFault {
  static let name = "loss"
  static let keys = [
    groupsKey,
    SettingKey(
      "percent", .decimal(unit: "per cent", 0...100), default: "1", "For loss: the share of messages dropped."),
  ]
  var groups: [[String]]
  var percent: Double

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(groups: try step.groups(), percent: try step.decimal("percent"))
  }

  var text: String { "\(Decimals.shortest(percent, 3)) % lost between \(groupList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .loss(words, percent: percent, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    firstLink(that: "is not dropped at the requested rate") { seen.cluster.isLossy(from: $0, to: $1, percent: percent) }
  }
}

struct HealLinks: DrillFault {
  static let name = "heal"
  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self() }

  var text: String { "heal" }
  var isRepair: Bool { true }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.change { _ in [.heal] } }
}
