import Client
import Foundation
import Items
import OS
import Supervisor
import Testing
import Topology

extension RealProcesses {
  /// A topology file of one's own, changed between starts.
  @Suite(.serialized, .sideBySide) struct TopologyChange {
    private static func table(_ name: String, key: String = "id", type: String = "S", more: String = "") -> String {
      """
        - TableName: \(name)
          AttributeDefinitions: [{AttributeName: \(key), AttributeType: \(type)}]
          KeySchema: [{AttributeName: \(key), KeyType: HASH}]
      \(more)
      """
    }

    private static let stream = "    StreamSpecification: {StreamEnabled: true}\n"

    /// A folder with a topology and the files that it names.
    private struct Project {
      let folder = FileManager.default.temporaryDirectory.appending(path: "gantry-project-\(UUID().uuidString)")
      let cluster = TestCluster()
      var topology: String { folder.path() + "/mine.yaml" }

      func write(_ name: String, _ text: String) throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try text.write(to: folder.appending(path: name), atomically: true, encoding: .utf8)
      }

      func describe(_ tables: String, _ more: String = "") throws {
        try write(
          "mine.yaml",
          "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]\n"
            + "tables:\n\(tables)\n\(more)")
      }

      func up() throws -> TestCluster.Run {
        try cluster.cluster("up", "--topology", topology, "--port", "0", "--detach")
      }

      func call(_ operation: String, _ body: String) async throws -> JSONValue {
        try await HTTPClient.during { http in
          let client = DynamoClient(endpoint: try cluster.endpoint(), http: http)
          return try JSONValue(parsing: try await client.call(operation, body: Array(body.utf8)))
        }
      }

      func count(_ table: String) async throws -> Int? {
        try await call("Scan", #"{"TableName":"\#(table)","Select":"COUNT","ConsistentRead":true}"#)["Count"]?.integer
      }

      func remove() {
        _ = try? cluster.cluster("down", "--wipe")
        try? FileManager.default.removeItem(at: folder)
      }
    }

    @Test func aTableThatIsAddedIsMadeAtTheNextStartAndWhileTheClusterIsUp() async throws {
      let project = Project()
      defer { project.remove() }
      try project.describe(Self.table("orders"))
      #expect(try project.up().code == 0)
      _ = try await project.call("PutItem", #"{"TableName":"orders","Item":{"id":{"S":"mine"}}}"#)
      #expect(try project.cluster.cluster("down").code == 0)

      try project.write("articles.csv", "id;price\n1;2,50\n2;3\n")
      let rows = "sampleData: [{table: articles, file: articles.csv}]\n"
      try project.describe(Self.table("orders") + Self.table("articles", type: "N"), rows)
      let second = try project.up()
      #expect(second.code == 0 && second.errors.contains("creating the table articles"), "\(second.errors)")
      #expect(try await project.count("articles") == 2)
      #expect(try await project.count("orders") == 1)

      try project.describe(
        Self.table("orders", more: Self.stream) + Self.table("customers") + Self.table("articles", type: "N"), rows)
      let third = try project.up()
      #expect(third.code == 0 && third.output.contains("is already up"), "\(third.errors)")
      #expect(try await project.count("customers") == 0)
      let orders = try await project.call("DescribeTable", #"{"TableName":"orders"}"#)["Table"]
      #expect(orders?["StreamSpecification"]?["StreamEnabled"]?.bool == true)
      let fourth = try project.up()
      #expect(fourth.code == 0 && fourth.errors == "", "\(fourth.errors)")

      _ = try await project.call("DeleteTable", #"{"TableName":"customers"}"#)
      let fifth = try project.up()
      #expect(fifth.code == 0 && fifth.errors.contains("creating the table customers"), "\(fifth.errors)")
      #expect(try await project.count("customers") == 0)

      #expect(try project.cluster.cluster("kill", "n1").code == 0)
      try project.describe(Self.table("orders", more: Self.stream) + Self.table("customers") + Self.table("late"))
      let waiting = try project.up()
      #expect(
        waiting.code == 1 && waiting.errors.contains("cannot be updated while n1 does not run"), "\(waiting.errors)")
      #expect(try project.cluster.cluster("start", "n1").code == 0)
      let sixth = try project.up()
      #expect(sixth.code == 0 && sixth.errors.contains("creating the table late"), "\(sixth.errors)")

      try project.describe(Self.table("orders", key: "number", more: Self.stream))
      let last = try project.up()
      #expect(last.code == 0 && last.errors.contains("orders is left as it is"), "\(last.errors)")
      #expect(last.errors.contains("\(project.topology) no longer lists the table customers"))
      #expect(try await project.count("orders") == 1)
    }

    @Test func aTableIsAddedWhileTheSyntheticDayIsStopped() async throws {
      let project = Project()
      defer { project.remove() }
      let patients: String = """
          - TableName: patients
            AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S}]
            KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]

        """
      let department: String = "gateway: {table: patients}\nday: {name: day}\n"
      try project.describe(patients, department)
      #expect(try project.up().code == 0)
      #expect(try project.cluster.cluster("stop", "day").code == 0)
      try project.describe(patients + Self.table("late"), department)
      let second = try project.up()
      #expect(second.code == 0 && !second.errors.contains("exited"), "\(second.errors)")
      #expect(try await project.count("late") == 0)
    }

    @Test func aWrongTableIsCorrectedInTheFileAlone() async throws {
      let project = Project()
      defer { project.remove() }
      let rows = "sampleData: {table: orders, file: orders.json}\n"
      try project.write("orders.json", #"{"id":"a"}"# + "\n" + #"{"number":2}"# + "\n")
      try project.describe(Self.table("orders"), rows)
      let first = try project.up()
      #expect(first.code == 1 && first.errors.contains("orders.json:2: the row has no 'id'"), "\(first.errors)")

      try project.write("orders.json", #"{"number":1}"# + "\n" + #"{"number":2}"# + "\n")
      try project.describe(Self.table("orders", key: "number", type: "N"), rows)
      let third = try project.up()
      #expect(third.code == 0, "\(third.errors)")
      #expect(try await project.count("orders") == 2)
    }

    @Test func sampleRowsNeverOverwriteAClientsItems() async throws {
      let project = Project()
      defer { project.remove() }
      let rows = #"{"id":"a","value":"sample"} {"id":"b"}"#
      try project.write("orders.json", rows)
      try project.describe(Self.table("orders"), "sampleData: {table: orders, file: orders.json}\n")
      #expect(try project.up().code == 0)
      _ = try await project.call("DeleteTable", #"{"TableName":"orders"}"#)
      try project.write("orders.json", "{")
      while (try? await project.call("DescribeTable", #"{"TableName":"orders"}"#)) != nil { usleep(10_000) }
      #expect(try project.up().code == 1)
      try await HTTPClient.during { http in
        let client = DynamoClient(endpoint: try project.cluster.endpoint(), http: http)
        try await client.createTable(named: "orders", request: Requests.createTable("orders"))
        _ = try await client.call("PutItem", body: Requests.put("orders", id: "a", value: "mine"))
      }
      try project.write("orders.json", rows)
      #expect(try project.up().code == 0)
      #expect(try await project.count("orders") == 1)

      // What an earlier release left, and interrupted loads of another table and of this one.
      let own = try await project.call("DescribeTable", #"{"TableName":"orders"}"#)["Table"]?["TableId"]?.text
      let folder = try DataFolder(existing: project.cluster.data)
      var record = TableRecord.load(folder, cluster: try #require(try ClusterState.load(folder)).cluster)
      for id in [nil, "another", own] {
        record.note(record.entries[0].table, .underWay, id: id)
        try record.save(folder)
        #expect(try project.up().code == 0)
        #expect(try await project.count("orders") == (id == own ? 2 : 1))
      }
      let found = try await project.call("GetItem", String(decoding: Requests.get("orders", id: "a"), as: UTF8.self))
      #expect(found["Item"]?["value"]?["S"]?.text == "mine")
    }

    @Test func settingsWithoutEffectAreShownAndFollowTheFile() async throws {
      let project = Project()
      defer { project.remove() }
      for (isEncrypted, limit, warm) in [(true, 5, 13_000), (false, 7, 14_000), (true, nil, 14_000)]
        as [(Bool, Int?, Int)]
      {
        let limits = limit.map { ["OnDemandThroughput: {MaxReadRequestUnits: \($0)}"] } ?? []
        let capacity = ["WarmThroughput: {ReadUnitsPerSecond: \(warm)}"] + limits
        let index =
          "IndexName: ById, KeySchema: [{AttributeName: id, KeyType: HASH}], Projection: {ProjectionType: ALL}"
        let lines =
          capacity + [
            "SSESpecification: {Enabled: \(isEncrypted)}",
            "GlobalSecondaryIndexes: [{\(index), \(capacity.joined(separator: ", "))}]",
          ]
        try project.describe(Self.table("orders", more: lines.map { "    \($0)\n" }.joined()))
        let run = try project.up()
        try #require(run.code == 0, "\(run.errors)")
        let table = try await project.call("DescribeTable", #"{"TableName":"orders"}"#)["Table"]
        #expect((table?["SSEDescription"] != nil) == isEncrypted)
        for part in [table, table?["GlobalSecondaryIndexes"]?[0]] {
          #expect(part?["OnDemandThroughput"]?["MaxReadRequestUnits"]?.integer == limit)
          #expect(part?["WarmThroughput"]?["ReadUnitsPerSecond"]?.integer == warm)
        }
        #expect(try project.up().errors == "")
      }
    }

    @Test(.enabled(if: (try? PostgresPrograms.find()) != nil, "skipped: PostgreSQL is not installed"))
    func postgresLogsNoValuesAndIsNotWaitedForWhenDead() throws {
      let project = Project()
      defer { project.remove() }
      try project.describe(Self.table("orders", more: Self.stream), "sink: {table: orders}\n")
      try #require(try project.up().code == 0)
      let url = try #require(try project.cluster.description()["regions"]?[0]?["sink"]?["postgres"]?.text)
      let psql = try Psql(url, DataFolder(existing: project.cluster.data))
      #expect(throws: CommandError.self) { try psql.show("SELECT 'secret'::integer") }
      _ = try psql.show("DO $$ BEGIN RAISE LOG 'marker' USING DETAIL = 'secret'; END $$")
      let log = try project.cluster.cluster("logs", "postgres").output
      #expect(log.contains("marker") && !log.contains("secret"), "\(log)")

      #expect(try project.cluster.cluster("kill", "postgres").code == 0)
      let unmirrored = try project.up()
      #expect(unmirrored.code == 0 && unmirrored.errors == "" && unmirrored.output.contains("postgres is down"))
      #expect(try project.cluster.cluster("kill", "c1").code == 0)
      let silent = try project.up()
      #expect(silent.code == 1 && silent.errors.contains("does not serve"), "\(silent.errors)")
    }

    @Test(.enabled(if: (try? PostgresPrograms.find()) != nil, "skipped: PostgreSQL is not installed"))
    func aStreamAndASinkAreAddedInOneEdit() async throws {
      let project: Project = Project()
      defer { project.remove() }
      try project.describe(Self.table("orders"))
      try #require(try project.up().code == 0)
      _ = try await project.call("PutItem", #"{"TableName":"orders","Item":{"id":{"S":"a"}}}"#)
      try #require(try project.cluster.cluster("down").code == 0)
      try project.describe(Self.table("orders", more: Self.stream), "sink: {table: orders}\n")
      let run: TestCluster.Run = try project.up()
      #expect(run.code == 0 && !run.errors.contains("does not mirror yet"), "\(run.errors)")
    }

    @Test(.enabled(if: (try? PostgresPrograms.find()) != nil, "skipped: PostgreSQL is not installed"))
    func aSinkForAnyTableWorksAtTheFirstTry() async throws {
      let project = Project()
      defer { project.remove() }
      try project.write("orders.json", #"[{"id":"a","total":12.5},{"id":"b","total":3}]"#)
      try project.write(
        "map.yaml",
        """
        tables:
          - table: orders
            pk: "{id}"
            key: id
            columns: [{name: id, part: id}, {name: total, attribute: total, type: number}]
        """)
      try project.describe(
        Self.table("orders", more: Self.stream),
        "sampleData: {table: orders, file: orders.json}\nsink: {name: mirror, table: orders, mapping: map.yaml}\n")
      let run = try project.up()
      #expect(run.code == 0, "\(run.errors)")
      #expect(
        run.output.contains("rows of orders") && !run.errors.contains("radiology"), "\(run.output)\n\(run.errors)")
      let lines = run.output.split(separator: "\n").filter { $0.contains("rows of orders") }
      #expect(lines.first?.hasSuffix("| 2") == true || lines.first?.contains("|     2") == true, "\(lines)")
    }
  }
}
