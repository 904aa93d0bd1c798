import Bytes
import Catalog
import Items
import Messages
import Replicas
import Store

@testable import Interception
@testable import Transport

extension FuzzTarget {
  /// What processes send each other. The first byte is a letter that chooses the format.
  static let frames: FuzzTarget = FuzzTarget(name: "frames", samples: sampleFrames) { input in
    let bytes: [UInt8] = Array(input.dropFirst())
    switch Unicode.Scalar(input.first ?? 0) {
    case "s": return try cutsStream(bytes)
    case "h": return try readsHandshake(bytes)
    case "o": return try roundTrips(bytes, OperationFrame.init(_:), encoded)
    case "c": return try roundTrips(bytes, ConsensusFrame.init(_:)) { ConsensusFrame.encode($0.parts).first ?? [0] }
    case "b":
      _ = try? Beat(bytes).decodeGroups()
      return try roundTrips(bytes, Beat.init(_:)) { $0.encode() }
    case "n": return try roundTrips(bytes, SnapshotFrame.init(_:)) { $0.encode() }
    case "k": return try readsChunk(bytes)
    case "t": return TransactionAnswer(.feature(bytes)) != nil
    case "m": return try roundTrips(bytes, MemberRequest.init(_:)) { $0.encode() }
    case "u": return try roundTrips(bytes, CatalogOutcome.init(_:)) { $0.encode() }
    case "f": return try readsAnswer(bytes)
    case "i":
      var reader = ByteReader(bytes)
      return (try? TalliedKeys(from: &reader)) != nil
    default: return false
    }
  }

  /// An answer does not name its type, so each type tries it.
  private static func readsAnswer(_ bytes: [UInt8]) throws -> Bool {
    let types: [any FeatureAnswer.Type] = [
      ArchiveReport.self, ArchiveAnswer.self, ArchiveMark.self, UnstoredTables.self, FeedArrival.self,
    ]
    let readers = try types.count { type in
      func decode(_ bytes: [UInt8]) throws -> any FeatureAnswer {
        var reader = ByteReader(bytes)
        return try type.init(from: &reader)
      }
      return try roundTrips(bytes, decode) { Fixtures.bytes($0.encode) }
    }
    return AskUnsentFeeds.feeds(in: .feature(bytes)) != nil || readers > 0
  }

  private static func encoded(_ frame: OperationFrame) -> [UInt8] {
    switch frame {
    case .requests(let requests): OperationFrame.encode(requests).first ?? [1, 0]
    case .responses(let responses): OperationFrame.encode(responses).first ?? [2, 0]
    case .timed(let requests): OperationFrame.encode(timed: requests).first ?? [3, 0]
    case .timings(let timings): OperationFrame.encode(timings: timings).first ?? [4, 0]
    case .merging(let requests): OperationFrame.encode(merging: requests).first ?? [5, 0]
    case .abandoned(let requests): OperationFrame.encode(abandoned: requests).first ?? [6, 0]
    }
  }

  /// The bytes are the payload of a valid frame, and then the rest of the stream.
  private static func cutsStream(_ bytes: [UInt8]) throws -> Bool {
    let stream: [UInt8] = Fixtures.bytes { writer in
      writer.u32(UInt32(bytes.count))
      writer.u32(FrameFormat.checksum(bytes, seed: 1))
      writer.raw(bytes + bytes)
    }
    var decoder: FrameDecoder = FrameDecoder(seed: 1, frameBytesMax: 64 << 20)
    var frames: [[UInt8]] = []
    let isValid: Bool = stream.pieces.allSatisfy { piece in
      (try? piece.withUnsafeBytes { try decoder.decode($0, into: &frames) }) != nil
    }
    try demand(frames.first == bytes, "a frame arrives however it is split")
    return isValid && decoder.isAtBoundary
  }

  /// Fields are `name=value`, with spaces between them.
  private static func readsHandshake(_ bytes: [UInt8]) throws -> Bool {
    try roundTrips(bytes, handshake) { Array($0.fields.map { "\($0.name)=\($0.value)" }.joined(separator: " ").utf8) }
  }

  private static func handshake(_ bytes: [UInt8]) throws -> Handshake {
    var block: HeaderBlock = HeaderBlock()
    for (name, value) in bytes.split(separator: UInt8(ascii: " ")).map({ Array($0).halves(at: "=") }) {
      _ = name.withUnsafeBufferPointer { name in value.withUnsafeBufferPointer { block.add(name: name, value: $0) } }
    }
    guard let handshake = Handshake(block) else { throw MalformedBytes("no handshake") }
    return handshake
  }

  /// Adds the checksum, which mutations would not find.
  private static func readsChunk(_ bytes: [UInt8]) throws -> Bool {
    let seed: UInt32 = CRC32C.checksum([UInt8](repeating: 0, count: 16))
    let summed: [UInt8] = bytes + Fixtures.bytes { $0.u32(CRC32C.checksum(bytes, seed: seed)) }
    return try roundTrips(
      summed, { try SnapshotChunk($0, identity: 0, sequence: 0) }, { $0.encode(identity: 0, sequence: 0) })
  }

  private static func sampleFrames() -> [[UInt8]] {
    let texts: [String] = ["size(l) > :n OR NOT m.l[0] IN (:m, :ss)", "SET n = if_not_exists(n, :n) + :n ADD ns :ns"]
    let range = RangeRead(lower: Fixtures.rowKey, upper: Fixtures.rowKey, limit: 3)
    var search = range
    search.nearest = VectorQuery(PackedVector(bytes: [0, 0, 128, 63]), count: 1, partition: .string([97]))
    let operations: [Operation] =
      texts.compactMap { parsedWrite(Array($0.utf8)) }.map { .write($0) } + [.range(range), .range(search)]
    let answers: [Answer] = [.page(RangePage(last: Fixtures.rowKey)), .refused(.invalid("text"))]
    let frames: [OperationFrame] =
      operations.map { .requests([Request(id: 1, shard: ShardID(1), operation: $0)]) }
      + answers.map { .responses([Response(id: 1, term: 1, answer: $0)]) }
    return frames.map { [UInt8(ascii: "o")] + encoded($0) }
  }
}
