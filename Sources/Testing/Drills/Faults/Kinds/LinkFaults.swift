internal import Admin
internal import Load
internal import ReportKit
internal import Settings
internal import Topology

/// Nothing passes between the groups.
struct Partition: GroupFault {
  static let name = "partition"
  static let keys = [
    groupsKey,
    SettingKey("reject", .flag, default: "false", "For partition: connections end at once, and new ones are refused."),
  ]
  var groups: [[String]]
  var rejects = false

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(groups: try step.groups(), rejects: try step.flag("reject"))
  }

  var text: String { "\(rejects ? "rejecting " : "")partition \(groupList)" }
  var cutsLinks: Bool { !rejects }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .partition(words, rejects: rejects, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    if rejects { return firstLink(that: "is not rejected", unless: seen.cluster.isRejected) }
    return firstLink(that: "arrives", unless: seen.cluster.isCut)
  }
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

/// Messages between the groups get lost if they are long, each way.
struct DropLargeMessages: GroupFault {
  static let name = "large-loss"
  static let keys = [
    groupsKey,
    SettingKey(
      "above_bytes", .integer(unit: "bytes", LinkImpairment.frameBytesRange), default: "1400",
      "For large-loss: longer messages are dropped."),
  ]
  var groups: [[String]]
  var aboveBytes: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(groups: try step.groups(), aboveBytes: try step.integer("above_bytes"))
  }

  var text: String { "messages above \(aboveBytes) bytes lost between \(groupList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .loss(words, aboveBytes: aboveBytes, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    firstLink(that: "is not dropped above the requested size") {
      seen.cluster.impairment(from: $0, to: $1)?.frameBytesMax == aboveBytes
    }
  }
}

/// Each process sends at most so fast to the other groups together.
struct LimitRate: GroupFault {
  static let name = "rate"
  static let keys = [
    groupsKey,
    SettingKey(
      "mbit", .decimal(unit: "Mbit/s", LinkImpairment.mbitRange), default: "10",
      "For rate: what each process may send to the other groups together."),
  ]
  var groups: [[String]]
  var mbit: Double

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    Self(groups: try step.groups(), mbit: try step.decimal("mbit"))
  }

  var text: String { "\(Decimals.shortest(mbit, 3)) Mbit/s between \(groupList)" }
  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .rate(words, mbit: mbit, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    firstLink(that: "does not have the requested rate") {
      seen.cluster.impairment(from: $0, to: $1)?.bitsPerSecond == LinkImpairment.bitsPerSecond(mbit: mbit)
    }
  }
}

struct HealLinks: DrillFault {
  static let name = "heal"
  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self() }

  var text: String { "heal" }
  var isRepair: Bool { true }
  func apply(to cluster: DrilledCluster) async throws { try await cluster.change { _ in [.heal] } }
}
