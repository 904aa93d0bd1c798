internal import Admin
internal import CallAnalysis
internal import Settings

/// An action on some processes.
protocol TargetedAction: ClusterAction {
  var names: [String] { get set }
}

/// A fault with the key `target`. Its `names` may hold words such as `leader` until it is resolved.
protocol TargetedFault: DrillFault, TargetedAction {}

/// A fault with no other key than `target`.
protocol TargetOnlyFault: TargetedFault {
  init(names: [String])
}

extension TargetedAction {
  var nameList: String { names.joined(separator: ", ") }

  func remainder(in cluster: ClusterCondition) -> Self? { keeping(cluster.has) }

  /// The same action on fewer processes. Nil if none is left.
  func keeping(_ isKept: (String) -> Bool) -> Self? {
    var action = self
    action.names = names.filter(isKept)
    return action.names.isEmpty ? nil : action
  }
}

extension TargetedFault {
  static var targetKey: SettingKey {
    SettingKey(
      "target", .text("a name, a list of names, or \(DrillTarget.words.dropLast().joined(separator: ", "))"),
      default: "leader",
      "The affected processes. leader: the node that leads most shards at that "
        + "time; follower: the node that leads fewest; active-region: the region in use; primary: that of "
        + "PostgreSQL with automatic failover. For add: the new node's name. With several instances: a number or "
        + "instance-N; holder: the one that holds a lease; waiter: one that holds none."
    )
  }

  var text: String { "\(Self.name) \(nameList)" }
  var targets: [(key: String, DrillTarget)] { [("target", DrillTarget(names))] }
  mutating func resolveTargets(in view: ClusterView) throws { names = try DrillTarget(names).names(in: view) }
  var struckProcesses: [String] { names }
  func isFelt(by use: LoadUse) -> Bool { names.contains(where: use.uses) }
  func affects(_ call: CallSighting, on routes: CallRoutes) -> Bool { routes.passes(call, anyOf: names) }

  /// A sentence about the first target that the fault has missed: `n2 runs`.
  func firstTarget(that what: String, where isMissed: (String) -> Bool) -> String? {
    names.isEmpty ? "it affects no process" : names.first(where: isMissed).map { "\($0) \(what)" }
  }
}

extension TargetOnlyFault {
  static var keys: [SettingKey] { [targetKey] }
  static func read(_ step: SettingsSection) throws(SettingsError) -> Self { Self(names: try step.target()) }
}
