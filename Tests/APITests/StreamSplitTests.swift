import Catalog
import Coordinator
import Items
import Messages
import Testing

@testable import DataAPI

/// Shard 1 splits into 3 and 4, and 3 into 5 and 6. The coordinator hears of that only when it asks.
struct StreamSplitTests {
  private static let arn = "arn:aws:dynamodb:eu-central-1:000000000000:table/pair/stream/2023-11-14T22:13:20.123"
  private static let open = StreamSpan(since: .zero, until: nil, horizon: 0, end: 8)
  private static let closed = StreamSpan(since: 0, until: 8, horizon: 0, end: 8)
  private static let child = StreamSpan(since: StreamSpan.inherited(at: 8), until: nil, horizon: 9, end: 9)

  private var catalog = Catalog.sample()
  private var spans: [UInt32: StreamSpan] = [1: closed, 2: open, 3: child, 4: child, 5: child, 6: child]

  private mutating func split(_ parent: UInt32, _ phase: ShardSplit.Phase) throws {
    let map = try #require(catalog.shardMap)
    let first = ClusterMembers(
      first: [Member(node: NodeID(1), name: "n1", address: "")], metadata: [NodeID(1)], map: map)
    let asked = try (catalog.members ?? first).splitting(ShardID(parent), in: map)
    _ = catalog.apply(.useRelease(Catalog.splitsRelease))
    _ = catalog.apply(.changeMembers(asked))
    if let next = asked.following(asked.splits.map { $0.reaching(phase) }) { _ = catalog.apply(.changeMembers(next)) }
  }

  private func ask(_ operation: String, _ members: String) throws -> Answered {
    let target = CannedTarget(.sample()) { call in
      guard case .stream(_, let shard) = call else { return .refreshed }
      return .stream(StreamPage(span: spans[shard.rawValue], through: 9))
    }
    target.afterEach = { [unowned target] in if case .refreshCatalog = $0 { target.catalog = catalog } }
    let json = #"{\#(members)"StreamArn":"\#(Self.arn)"}"#
    return try APITests.ask(operation, json, of: "DynamoDBStreams_20120810", target: target)
  }

  /// Each shard's number, then its parent's, then a full stop if it has ended.
  private func listing(_ members: String = "") throws -> [String] {
    func number(_ id: JSONValue?) -> Substring { id?.text?.dropLast(9).suffix(1) ?? "" }
    return try #require(ask("DescribeStream", members).body["StreamDescription"]?["Shards"]?.elements).map {
      let end = $0["SequenceNumberRange"]?["EndingSequenceNumber"] == nil ? "" : "."
      return "\(number($0["ShardId"]))\(number($0["ParentShardId"]))\(end)"
    }
  }

  private func read(_ shard: UInt32) throws -> Answered {
    let iterator = ShardIterator(arn: Self.arn, shard: ShardID(shard), start: .after(8), issuedAtMs: 784_111_777_000)
    return try ask("GetRecords", #""ShardIterator":"\#(iterator.text)","#)
  }

  @Test mutating func aParentEndsOnlyOnceItsChildrenAreListed() throws {
    try split(1, .preparing)
    #expect(try listing() == ["1", "2"])
    #expect(try read(1).body["NextShardIterator"] != nil)
    #expect(try read(3).type == "ResourceNotFoundException")
    try split(1, .closed)
    #expect(try listing() == ["1.", "2", "31", "41"])
    #expect(try read(1).text == #"{"Records":[]}"#)
    #expect(try read(3).body["NextShardIterator"] != nil)
  }

  @Test mutating func expiredParentsLeaveOldestFirstAndAreStillNamed() throws {
    try split(1, .released)
    try split(3, .released)
    spans[3] = nil
    #expect(try listing() == ["1.", "2", "31.", "41", "53", "63"])
    spans[1] = nil
    #expect(try listing(#""Limit":3,"#) == ["2", "41", "53"])
    #expect(try read(1).type == "TrimmedDataAccessException")
    try split(3, .retired)
    #expect(try listing() == ["2", "41", "53", "63"])
  }

  @Test mutating func aParentWithoutRecordsEndsWhereItStarts() throws {
    try split(1, .closed)
    spans[1]?.until = 0
    let range = try #require(ask("DescribeStream", "").body["StreamDescription"]?["Shards"]?[0]?["SequenceNumberRange"])
    #expect(range["EndingSequenceNumber"] == range["StartingSequenceNumber"])
  }
}
