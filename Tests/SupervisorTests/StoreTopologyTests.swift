import Settings
import Testing

@testable import OS
@testable import Topology

@Suite struct StoreTopologyTests {
  private let folder: DataFolder = DataFolder(removed: "/no-such-folder")!

  private func topology(_ top: String, second: String = "") throws -> Topology {
    let text: String = """
      regions:
        - {name: us-east-1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
        - {name: eu-west-1, replication: 1, nodes: [{name: n2}], coordinators: [{name: c2}], \(second)}
      \(top)
      """
    return try Topology.parse(text, source: "t.yaml")
  }

  private func archives(_ top: String, second: String = "") throws -> [String?] {
    let topology: Topology = try topology(top, second: second)
    return topology.regions.map { topology.archive(of: $0.name, in: folder)?.description }
  }

  @Test func eachRegionHasAnArchiveOfItsOwn() throws {
    #expect(try archives("") == ["/no-such-folder/archive.d/us-east-1", "/no-such-folder/archive.d/eu-west-1"])
    #expect(try archives("archive: off", second: "archive: {folder: /no-such/eu}") == [nil, "/no-such/eu"])
    #expect(
      try archives("archive: {endpoint: 'http://127.0.0.1:9', bucket: kept, prefix: /a/b}", second: "archive: off")
        == ["s3://kept/a/b/us-east-1/ at http://127.0.0.1:9", nil])
  }

  @Test(arguments: ["archive", "buckets"]) func aFileInThePlaceOfAFolderIsRefused(key: String) throws {
    try topology("").checkStoreFolders(in: folder)
    let topology: Topology = try topology("\(key): {folder: /dev/null}")
    let error: CommandError? = #expect(throws: CommandError.self) { try topology.checkStoreFolders(in: folder) }
    #expect(error?.message.hasPrefix("'\(key)' needs the folder /dev/null") == true)
  }

  @Test(arguments: [
    ("archive: {}", "either folder or endpoint"), ("archive: {endpoint: 'http://127.0.0.1:9'}", "needs a bucket"),
    ("archive: {folder: a, bucket: b}", "belongs to an S3 endpoint"),
    ("buckets: {endpoint: 'http://user:secret@127.0.0.1:9'}", "without a user"),
    (
      "buckets: {folder: a}\nresidency: [{region: eu-west-1, table: abc, unlistedTable: true, drop: [a]}]",
      "give each region its own"
    ),
  ])
  func aWrongPlaceIsRefused(text: String, cause: String) {
    let error: SettingsError? = #expect(throws: SettingsError.self) { try topology(text) }
    #expect(error?.description.contains(cause) == true)
    #expect(error?.description.contains("secret") == false)
  }
}
