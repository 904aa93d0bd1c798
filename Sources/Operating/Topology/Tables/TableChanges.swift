package import Items

/// What makes a table that exists as its topology says, as far as that loses nothing.
///
/// Only what was changed in the topology since the last start counts: what clients changed stays. Indexes are made, made
/// anew and removed, since they hold nothing that the table does not. What would lose items or unread changes is left to a
/// person, with the command for it.
package struct TableChanges: Equatable, Sendable {
  /// A call of the API.
  package struct Step: Equatable, Sendable {
    package var operation: String
    package var body: JSONValue
    /// For people, after the table's name: "making the index ByDay".
    package var what: String

    package var isOfExpiry: Bool { operation == "UpdateTimeToLive" }
  }

  package private(set) var steps: [Step] = []
  /// What is left as it is, and what to do: a sentence each.
  package private(set) var advice: [String] = []
  /// What the next start compares the topology with, once the steps are done. What is left keeps its former state here, so
  /// that it is told again.
  package private(set) var settled: TopologyTable

  private let wanted: TopologyTable
  private let actual: TopologyTable
  private let former: TopologyTable?
  private let arn: String
  private let source: String

  /// - Parameters:
  ///   - former: as the last start left it; nil where none is known to have made it.
  ///   - arn: the table's.
  ///   - source: what the topology is called.
  package init(
    to wanted: TopologyTable, from actual: TopologyTable, former: TopologyTable?, arn: String, source: String
  ) {
    (self.wanted, self.actual, self.former, self.arn, self.source) = (wanted, actual, former, arn, source)
    settled = wanted
    guard wanted.key == actual.key else {
      settled = former ?? actual
      advice.append(
        "\(source) gives it the key \(wanted.key.words), and it has \(actual.key.words): a key cannot change. To "
          + "recreate it without its items: \(Self.deletion(of: wanted.name)), and start again")
      return
    }
    compareLocalIndexes()
    removeIndexes()
    changeUnits()
    changeCapacity()
    makeIndexes()
    changeStream()
    changeExpiry()
    changeRecovery()
    changeRest()
    changeTags()
  }

  /// The AWS command that drops a table. Without an endpoint it would go to Amazon.
  package static func deletion(of table: String) -> String {
    "aws dynamodb delete-table --table-name \(table) --endpoint-url ENDPOINT"
  }

  /// Whether the topology was changed here, and the table is not so already.
  private func isChanged<Value: Equatable>(_ path: KeyPath<TopologyTable, Value>) -> Bool {
    wanted[keyPath: path] != actual[keyPath: path] && former?[keyPath: path] != wanted[keyPath: path]
  }

  private mutating func update(_ what: String, _ members: [(name: String, value: JSONValue)]) {
    steps.append(
      Step(operation: "UpdateTable", body: .named([("TableName", .text(wanted.name))] + members), what: what))
  }

  // MARK: Indexes

  private mutating func compareLocalIndexes() {
    func sorted(_ table: TopologyTable?) -> [TopologyTable.Index]? {
      table?.localIndexes.sorted { $0.name < $1.name }
    }
    guard sorted(wanted) != sorted(actual), sorted(former) != sorted(wanted) else { return }
    settled.localIndexes = (former ?? actual).localIndexes
    advice.append(
      "its local indexes differ from those in \(source): only CreateTable can set them. To recreate it without its "
        + "items: \(Self.deletion(of: wanted.name)), and start again")
  }

  /// Those of the topology that clients have not changed, and that are not as they should be.
  private var differing: [TopologyTable.Index] {
    wanted.changeableIndexes.filter { index in
      former?.changeableIndex(index.name) != index && !(actual.changeableIndex(index.name).map(index.isSame) ?? false)
    }
  }

  private mutating func removeIndexes() {
    let dropped = (former?.changeableIndexes ?? []).filter { wanted.changeableIndex($0.name) == nil }
    for index in (dropped + differing).map(\.name).compactMap(actual.changeableIndex) {
      indexUpdate("removing", index, ["Delete": .members(["IndexName": .text(index.name)])])
    }
  }

  private mutating func makeIndexes() {
    for index in differing {
      let definitions = ("AttributeDefinitions", TopologyTable.definitions(of: index.key))
      indexUpdate("creating", index, ["Create": index.json], with: index.key.isEmpty ? [] : [definitions])
    }
  }

  private mutating func indexUpdate(
    _ verb: String, _ index: TopologyTable.Index, _ update: KeyValuePairs<String, JSONValue>,
    with members: [(name: String, value: JSONValue)] = []
  ) {
    let list = index.vector == nil ? "GlobalSecondaryIndexUpdates" : "VectorIndexUpdates"
    self.update("\(verb) the index \(index.name)", members + [(list, .array([.members(update)]))])
  }

  // MARK: Settings

  /// A switch to provisioned throughput has to name it for each index that there is.
  private mutating func changeUnits() {
    let kept = wanted.globalIndexes.filter { index in
      actual.changeableIndex(index.name) != nil && !differing.contains(index)
    }
    let isSwitched = (wanted.units == nil) != (actual.units == nil)
    guard
      isChanged(\.units) || former.map({ $0.globalIndexes.map(\.units) != wanted.globalIndexes.map(\.units) }) ?? true
    else { return }
    var members: [(name: String, value: JSONValue)] = []
    if isSwitched { members.append(("BillingMode", .text(wanted.billingMode))) }
    if let units = wanted.units, units != actual.units { members.append(("ProvisionedThroughput", units.json)) }
    let updates = kept.compactMap { index -> JSONValue? in
      guard let units = index.units, units != actual.changeableIndex(index.name)?.units else { return nil }
      return .members([
        "Update": .members(["IndexName": .text(index.name), "ProvisionedThroughput": units.json])
      ])
    }
    if !updates.isEmpty { members.append(("GlobalSecondaryIndexUpdates", .array(updates))) }
    if !members.isEmpty { update("changing its throughput", members) }
  }

  /// `UpdateTable` takes limits and warm throughput only in separate calls.
  private mutating func changeCapacity() {
    for member in members(wanted.capacity.changes(from: actual.capacity, former: former?.capacity)) {
      update("changing its \(member.name)", [member])
    }
    for index in wanted.globalIndexes where !differing.contains(index) {
      guard let found: TopologyTable.Index = actual.changeableIndex(index.name) else { continue }
      let before: TableCapacity? = former?.changeableIndex(index.name)?.capacity
      for member in members(index.capacity.changes(from: found.capacity, former: before)) {
        let change: JSONValue = .named([("IndexName", .text(index.name)), member])
        indexUpdate("changing \(member.name) of", index, ["Update": change])
      }
    }
  }

  /// A switch to provisioned throughput has removed the limits already.
  private func members(_ changes: TableCapacity) -> [(name: String, value: JSONValue)] {
    (wanted.units == nil ? changes : TableCapacity(warm: changes.warm)).members
  }

  /// A stream that is there may have readers that are not at its end.
  private mutating func changeStream() {
    guard isChanged(\.streamView) else { return }
    let command = "aws dynamodb update-table --table-name \(wanted.name) --endpoint-url ENDPOINT --stream-specification"
    switch (actual.streamView, wanted.streamView) {
    case (nil, let view?):
      update("switching its stream on", [("StreamSpecification", TopologyTable.stream(view))])
    case (_?, nil) where former != nil:
      settled.streamView = former?.streamView
      advice.append("\(source) has no stream for it any more; to switch it off: \(command) StreamEnabled=false")
    case (let present?, let view?):
      settled.streamView = (former ?? actual).streamView
      advice.append(
        "its stream shows \(present), and \(source) says \(view). That takes a new stream; once the readers of this one "
          + "are at its end: \(command) StreamEnabled=false, and then \(command) StreamEnabled=true,StreamViewType=\(view)"
      )
    default: break
    }
  }

  private mutating func changeExpiry() {
    guard isChanged(\.expiry), wanted.expiry != nil || former != nil else { return }
    for (attribute, isOn) in [(actual.expiry, false), (wanted.expiry, true)] {
      guard let attribute else { continue }
      steps.append(wanted.expiryStep(attribute, isOn: isOn))
    }
  }

  /// A shorter period would delete moments that can be restored now.
  private mutating func changeRecovery() {
    guard wanted.recoveryDays != actual.recoveryDays, wanted.recoveryDays != former?.recoveryDays else { return }
    let present = actual.recoveryDays ?? 0
    if let days = wanted.recoveryDays, days > present { return steps.append(wanted.recoveryStep(days: days)) }
    settled.recoveryDays = former?.recoveryDays
    advice.append(
      "its recovery goes back \(present) days, and \(source) asks for less. To give up the older moments: aws dynamodb "
        + "update-continuous-backups --table-name \(wanted.name) --endpoint-url ENDPOINT "
        + "--point-in-time-recovery-specification PointInTimeRecoveryEnabled="
        + (wanted.recoveryDays.map { "true,RecoveryPeriodInDays=\($0)" } ?? "false"))
  }

  private mutating func changeRest() {
    if isChanged(\.encryption), former != nil || wanted.encryption.isEnabled {
      update("changing its SSESpecification", [("SSESpecification", wanted.encryption.json)])
    }
    if isChanged(\.tableClass), former != nil || wanted.tableClass != TopologyTable.standardClass {
      update("changing its class", [("TableClass", .text(wanted.tableClass))])
    }
    if isChanged(\.isProtected), former != nil || wanted.isProtected {
      update("changing its protection", [("DeletionProtectionEnabled", .bool(wanted.isProtected))])
    }
  }

  /// Clients' own tags stay.
  private mutating func changeTags() {
    let before = former?.tags ?? [:]
    guard before != wanted.tags else { return }
    let resource = ("ResourceArn", JSONValue.text(arn))
    let dropped = before.keys.filter { wanted.tags[$0] == nil }.sorted()
    if !dropped.isEmpty {
      let keys = ("TagKeys", JSONValue.array(dropped.map { .text($0) }))
      steps.append(Step(operation: "UntagResource", body: .named([resource, keys]), what: "removing tags"))
    }
    if !wanted.tags.isEmpty {
      steps.append(
        Step(operation: "TagResource", body: .named([resource, ("Tags", wanted.tagList)]), what: "setting its tags"))
    }
  }
}

extension TopologyTable {
  package func recoveryStep(days: Int) -> TableChanges.Step {
    let specification = JSONValue.members([
      "PointInTimeRecoveryEnabled": .bool(true), "RecoveryPeriodInDays": .integer(days),
    ])
    return TableChanges.Step(
      operation: "UpdateContinuousBackups",
      body: .members(["TableName": .text(name), "PointInTimeRecoverySpecification": specification]),
      what: "switching point-in-time recovery on for \(days) days")
  }

  /// Switches expiry by the attribute on or off.
  package func expiryStep(_ attribute: String, isOn: Bool) -> TableChanges.Step {
    let specification = JSONValue.members(["Enabled": .bool(isOn), "AttributeName": .text(attribute)])
    return TableChanges.Step(
      operation: "UpdateTimeToLive",
      body: .members(["TableName": .text(name), "TimeToLiveSpecification": specification]),
      what: "switching expiry by \(attribute) \(isOn ? "on" : "off")")
  }
}

extension TopologyTable.Index {
  /// Whether both hold the same; throughput is no part of that.
  fileprivate func isSame(as other: TopologyTable.Index) -> Bool {
    key == other.key && projection == other.projection && included == other.included && vector == other.vector
  }
}
