internal import Admin
internal import CallAnalysis
internal import Settings

/// One direction between two processes.
struct DirectedLink: Equatable {
  var from: String
  var to: String

  static func all(from senders: [String], to receivers: [String]) -> [DirectedLink] {
    senders.flatMap { sender in receivers.map { DirectedLink(from: sender, to: $0) } }
  }
}

/// A fault of links. ``HealLinks`` ends all of them at once.
protocol NetworkFault: DrillFault {
  var links: [DirectedLink] { get }
  /// On other hosts, cuts need a firewall.
  var cutsLinks: Bool { get }
}

extension NetworkFault {
  var cutsLinks: Bool { false }
  var undo: (any ClusterAction)? { HealLinks() }
  func isFelt(by use: LoadUse) -> Bool { links.contains { use.usesLink(from: $0.from, to: $0.to) } }
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool { routes.crosses(call, anyOf: links) }

  /// One repair is enough for all such faults.
  func noteStart(in damage: inout Damage) {
    damage.settle(HealLinks())
    damage.owe(HealLinks())
  }

  /// A sentence about the first link that the fault has missed.
  func firstLink(that what: String, unless isBroken: (_ from: String, _ to: String) -> Bool) -> String? {
    guard !links.isEmpty else { return "it concerns no link" }
    return links.first { !isBroken($0.from, $0.to) }.map { "what \($0.from) sends to \($0.to) \(what)" }
  }
}

/// A fault of all links between groups of processes, both ways.
protocol GroupFault: NetworkFault {
  var groups: [[String]] { get set }
}

extension GroupFault {
  static var groupsKey: SettingKey {
    SettingKey(
      "groups", .texts("targets; others: everybody else"), default: "[]",
      "For partition, delay, rate, loss and large-loss: the fault affects messages between these groups.")
  }

  /// The groups as the cluster commands take them.
  var words: [String] { groups.map { $0.joined(separator: ",") } }
  var groupList: String { words.joined(separator: " | ") }
  var targets: [(key: String, DrillTarget)] { groups.map { ("groups", DrillTarget($0)) } }
  var links: [DirectedLink] {
    groups.flatMap { one in groups.filter { $0 != one }.flatMap { DirectedLink.all(from: one, to: $0) } }
  }

  mutating func resolveTargets(in view: ClusterView) throws {
    let targets = groups.map { DrillTarget($0) }
    let named = try targets.filter { $0 != .others }.flatMap { try $0.names(in: view) }
    groups = try targets.map { try $0.names(in: view, besides: named) }
  }
}
