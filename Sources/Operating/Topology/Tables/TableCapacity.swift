internal import Items
internal import Settings

/// `OnDemandThroughput` and `WarmThroughput` of a table or global index. Both are kept and shown, without effect.
struct TableCapacity: Hashable, Sendable {
  /// Units by the API's name for them, such as `MaxReadRequestUnits`.
  typealias Figures = [String: Int]

  var limits: Figures = [:]
  var warm: Figures = [:]

  /// The least warm throughput of a table on demand.
  private static let onDemand: TopologyTable.Units = TopologyTable.Units(read: 12_000, write: 4_000)

  /// For a request.
  var members: [(name: String, value: JSONValue)] {
    Self.member("OnDemandThroughput", limits) + Self.member("WarmThroughput", warm)
  }

  private static func member(_ name: String, _ figures: Figures) -> [(name: String, value: JSONValue)] {
    guard !figures.isEmpty else { return [] }
    return [(name, .named(figures.keys.sorted().map { (name: $0, value: JSONValue.integer(figures[$0])) }))]
  }

  /// What `UpdateTable` has to set after the file has changed. -1 removes a limit. Warm throughput can only grow.
  func changes(from actual: TableCapacity, former: TableCapacity?) -> TableCapacity {
    var changes: TableCapacity = TableCapacity()
    for name in TableKeys.limits.map(\.name) where limits[name] != former?.limits[name] {
      if limits[name] != actual.limits[name] { changes.limits[name] = limits[name] ?? -1 }
    }
    changes.warm = warm.filter { $0.value > actual.warm[$0.key, default: 0] }
    return changes
  }
}

extension TableCapacity {
  /// Of a request or a description.
  init(_ json: JSONValue) {
    for key in TableKeys.limits { limits[key.name] = json["OnDemandThroughput"]?.member(key.name)?.integer }
    for key in TableKeys.warm { warm[key.name] = json["WarmThroughput"]?.member(key.name)?.integer }
  }

  /// - Parameter units: what is provisioned; nil on demand.
  init(_ section: SettingsSection, beside units: TopologyTable.Units?) throws(SettingsError) {
    if let given: SettingsSection = try section.section("OnDemandThroughput", keys: TableKeys.limits) {
      guard units == nil else { throw section.refusal(of: "OnDemandThroughput", "needs BillingMode PAY_PER_REQUEST") }
      for key in TableKeys.limits where given.has(key.name) { limits[key.name] = try given.integer(key.name) }
    }
    guard let given: SettingsSection = try section.section("WarmThroughput", keys: TableKeys.warm) else { return }
    let initial: TopologyTable.Units = units ?? Self.onDemand
    for (key, least) in zip(TableKeys.warm, [initial.read, initial.write]) where given.has(key.name) {
      let figure: Int = try given.integer(key.name)
      guard figure >= least else { throw given.refusal(of: key.name, "is below the initial throughput of \(least)") }
      warm[key.name] = figure
    }
  }
}
