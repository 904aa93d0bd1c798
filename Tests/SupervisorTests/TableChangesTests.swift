import Items
import Testing

@testable import OS
@testable import Topology

@Suite struct TableChangesTests {
  private func changes(
    _ wanted: [(String, String)], from actual: [(String, String)] = [], former: [(String, String)]? = []
  ) throws -> TableChanges {
    TableChanges(
      to: try OrderTable.definition(wanted), from: try OrderTable.definition(actual),
      former: try former.map { try OrderTable.definition($0) }, arn: "arn:orders", source: "t.yaml")
  }

  private let noStream = ("    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}\n", "")
  private let noExpiry = ("    TimeToLiveSpecification: {AttributeName: expiresAt, Enabled: true}\n", "")

  @Test func nothingIsDoneWhereNothingWasChanged() throws {
    for former in [[], nil] as [[(String, String)]?] {
      let changes = try changes([], former: former)
      #expect(changes.steps.filter { $0.operation != "TagResource" }.isEmpty && changes.advice.isEmpty)
    }
    #expect(try changes([]).steps.isEmpty)
  }

  /// Clients may have changed the table; the file still says what it said.
  @Test func whatClientsChangedStays() throws {
    for change in [noStream, noExpiry, ("IndexName: ByDay", "IndexName: Other")] {
      #expect(try changes([], from: [change]).steps.isEmpty, "\(change.0)")
    }
  }

  @Test func whatTheFileHasMoreIsMadeAlsoWithoutARecord() throws {
    for former in [[noStream, noExpiry], nil] {
      let changes = try changes([], from: [noStream, noExpiry], former: former)
      // Tags of clients are not known, so those of the file are set once more without a record.
      #expect(
        changes.steps.map(\.operation) == ["UpdateTable", "UpdateTimeToLive"] + (former == nil ? ["TagResource"] : []))
      #expect(changes.steps[0].body["StreamSpecification"]?["StreamEnabled"]?.bool == true)
      #expect(changes.steps[1].body["TimeToLiveSpecification"]?["AttributeName"]?.text == "expiresAt")
      #expect(changes.advice.isEmpty)
    }
  }

  /// One call for each: the service makes and removes one index at a time.
  @Test func anIndexThatWasChangedIsMadeAnew() throws {
    let changes = try changes([("ProjectionType: INCLUDE, NonKeyAttributes: [total]", "ProjectionType: ALL")])
    let updates = changes.steps.compactMap { $0.body["GlobalSecondaryIndexUpdates"]?[0] }
    #expect(changes.steps.map(\.what) == ["removing the index ByDay", "creating the index ByDay"])
    #expect(updates[0]["Delete"]?["IndexName"]?.text == "ByDay")
    #expect(updates[1]["Create"]?["Projection"]?["ProjectionType"]?.text == "ALL")
    #expect(changes.steps[1].body["AttributeDefinitions"]?[0]?["AttributeName"]?.text == "day")
    let renamed = try self.changes([("IndexName: ByDay", "IndexName: PerDay")])
    #expect(renamed.steps.map(\.what) == ["removing the index ByDay", "creating the index PerDay"])
  }

  @Test func whatWouldLoseSomethingIsToldWithItsCommand() throws {
    let key = try changes([("orderId, AttributeType: N", "orderId, AttributeType: S")])
    #expect(key.steps.isEmpty && key.advice.count == 1)
    #expect(
      key.advice[0].contains(
        "t.yaml gives it the key customerId (S) and orderId (S), and it has customerId (S) and orderId (N)"))
    #expect(key.advice[0].contains("aws dynamodb delete-table --table-name orders"))
    let stream = try changes([noStream])
    #expect(stream.steps.isEmpty && stream.advice.first?.contains("StreamEnabled=false") == true)
    #expect(try changes([noStream], former: nil).advice.isEmpty)
    let view = try changes([("NEW_AND_OLD_IMAGES", "KEYS_ONLY")])
    #expect(view.advice.first?.contains("its stream shows NEW_AND_OLD_IMAGES, and t.yaml says KEYS_ONLY") == true)
  }

  /// Otherwise the file, put back to what it said before, would look as if nothing had changed.
  @Test func whatIsDoneCountsBesideWhatIsLeft() throws {
    let renamed = ("IndexName: ByDay", "IndexName: PerDay")
    let changes = try changes([noStream, renamed])
    #expect(changes.advice.count == 1)
    #expect(changes.settled == (try OrderTable.definition([renamed])))
    let back = TableChanges(
      to: try OrderTable.definition([]), from: changes.settled, former: changes.settled, arn: "arn:orders",
      source: "t.yaml")
    #expect(back.steps.map(\.what) == ["removing the index PerDay", "creating the index ByDay"])
    #expect(back.advice.isEmpty)
  }

  @Test func throughputNamesEveryIndexThatStays() throws {
    let units = "ProvisionedThroughput: {ReadCapacityUnits: 5, WriteCapacityUnits: 6}"
    let changes = try changes([
      ("Tags:", "\(units)\n    Tags:"), ("- IndexName: ByDay\n", "- IndexName: ByDay\n        \(units)\n"),
    ])
    #expect(changes.steps.count == 1)
    let body = try #require(changes.steps.first?.body)
    #expect(body["BillingMode"]?.text == "PROVISIONED")
    #expect(body["GlobalSecondaryIndexUpdates"]?[0]?["Update"]?["IndexName"]?.text == "ByDay")
  }

  @Test func tagsOfTheFileFollowItAndOthersStay() throws {
    let changes = try changes([("Key: team", "Key: owner")])
    #expect(changes.steps.map(\.operation) == ["UntagResource", "TagResource"])
    #expect(changes.steps[0].body["TagKeys"]?[0]?.text == "team")
  }

  @Test func theRecordReadsBackAndBelongsToOneCluster() throws {
    let folder = try temporaryFolder()
    var record = TableRecord(cluster: "ab")
    record.note(try OrderTable.definition(), .settled)
    try record.save(folder)
    #expect(TableRecord.load(folder, cluster: "ab") == record)
    #expect(TableRecord.load(folder, cluster: "cd").entries.isEmpty)
    let topology = try Topology.parse(OrderTable.text, source: "t.yaml")
    #expect(record.isCurrent(topology))
    let more = try Topology.parse(OrderTable.text.replacing("orders", with: "others"), source: "t.yaml")
    #expect(!record.isCurrent(more))
  }
}

@Suite struct TopologyDriftTests {
  private func topology(_ nodes: String, shards: Int = 6) throws -> Topology {
    let nodes = nodes.split(separator: ",").map { "{name: \($0)}" }.joined(separator: ", ")
    return try Topology.parse(
      "regions: [{name: r, shards: \(shards), nodes: [\(nodes)], coordinators: [{name: c1}]}]\n", source: "t.yaml")
  }

  private func state(_ topology: Topology) -> ClusterState {
    ClusterState(cluster: "ab", topology: "t.yaml", shape: topology.shape, ports: [], isLoaded: true)
  }

  @Test func aShapeReadsBack() throws {
    let local = try Topology.load("global")
    let shape = try #require(ClusterShape(local.shape))
    #expect(shape.regions.map(\.name) == local.regions.map(\.name))
    #expect(shape.regions.map(\.nodes) == local.regions.map(\.nodes) && shape.regions[0].shards == 3)
    #expect(ClusterShape("something else") == nil)
  }

  @Test func nodesOfTheFileAreToldAndTheClustersStay() throws {
    let made = try topology("n1,n2,n3")
    let changed = try topology("n1,n2,n4")
    #expect(changed.fitted(to: state(made)).regions[0].nodes == ["n1", "n2", "n3"])
    let advice = TopologyDrift(topology: changed, folder: try temporaryFolder()).nodes(state(made))
    #expect(advice.count == 2)
    #expect(advice[0].contains("to add it: gantry cluster add n4 --data "))
    #expect(advice[1].contains("to take it out: gantry cluster drain n3 --data "))
    // Another number of shards is another cluster.
    let other = try topology("n1,n2,n3", shards: 7)
    #expect(other.fitted(to: state(made)).shape != made.shape)
    let refusal = other.refusalOfNumbers(in: try temporaryFolder(), state(made))
    #expect(refusal?.message.contains("says 7 shards for r, but the cluster in") == true)
    #expect(try Topology.load("bare").refusalOfNumbers(in: try temporaryFolder(), state(made)) == nil)
  }

  @Test func aFileThatWasBroughtUpToDateSaysNothingNew() throws {
    let made = try topology("n1,n2,n3")
    var grown = state(made)
    grown.change(made.regions[0]) { $0.nodes.append(ClusterState.Members.Node(name: "n4", number: 4)) }
    #expect(TopologyDrift(topology: try topology("n1,n2,n3,n4"), folder: try temporaryFolder()).nodes(grown).isEmpty)
    #expect(TopologyDrift(topology: made, folder: try temporaryFolder()).nodes(grown).isEmpty)
  }
}
