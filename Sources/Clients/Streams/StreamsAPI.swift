/// A table as its service describes it.
package struct TableFacts: Sendable {
  package var shape: TableShape
  /// Its ARN and id, which no other table has, not even one of its name that comes after it; nil where the service
  /// tells neither.
  package var identity: String?
  /// Nil where the table has no stream.
  package var stream: String?
  /// `NEW_AND_OLD_IMAGES` and so on.
  package var viewType: String?
  /// `S`, `N` or `B`, by the names of keys.
  package var keyTypes: [String: String]

  package init(
    shape: TableShape, identity: String? = nil, stream: String? = nil, viewType: String? = nil,
    keyTypes: [String: String] = [:]
  ) {
    (self.shape, self.identity, self.stream, self.viewType, self.keyTypes) = (
      shape, identity, stream, viewType, keyTypes
    )
  }
}

/// A shard of a stream.
package struct StreamShard: Hashable, Sendable {
  package var id: String
  /// The shard that it was made of; its records come first.
  package var parent: String?
  /// Its `StartingSequenceNumber`.
  var start: String?
  package var isClosed: Bool

  package init(id: String, parent: String? = nil, start: String? = nil, isClosed: Bool = false) {
    (self.id, self.parent, self.start, self.isClosed) = (id, parent, start, isClosed)
  }

  /// For a child in Gantry, the checkpoint before all its records. A reader that begins there learns if some were trimmed
  /// while it was still reading the parent. Such a shard's numbers end in ten digits of its id.
  package var birth: String? {
    guard parent != nil, let start, start.count == 31, id.dropLast(9).hasSuffix(start.suffix(10)) else { return nil }
    return checkpoint(0)
  }

  /// In Gantry, the checkpoint before the oldest record. Its numbers begin with a 1 and twenty digits.
  var origin: String? {
    guard let start, [21, 31].contains(start.count), start.first == "1",
      let first = UInt64(start.dropFirst().prefix(20)),
      first > 0
    else { return nil }
    return checkpoint(first - 1)
  }

  private func checkpoint(_ sequence: UInt64) -> String {
    "1\(String(repeating: "0", count: 20 - "\(sequence)".count))\(sequence)\(start?.dropFirst(21) ?? "")"
  }
}

/// Where an iterator begins.
package enum IteratorPosition: Hashable, Sendable {
  case oldest
  case latest
  case after(SequenceNumber)
}

/// Why the service gave no answer.
package enum StreamsFailure: Error, Sendable, CustomStringConvertible {
  /// The position is older than what the stream still has.
  case trimmed
  case expiredIterator
  /// The same again may do, a little later.
  case transient(String)
  /// The service allows no more calls just now.
  case throttled(String)
  /// `code` is the name of the service's error, if it gave one.
  case refused(String, code: String? = nil)

  package var isTransient: Bool { if case .transient = self { true } else { isThrottling } }

  package var isThrottling: Bool { if case .throttled = self { true } else { false } }

  /// There is no such table, stream or shard.
  package var isNotFound: Bool {
    if case .refused(_, "ResourceNotFoundException") = self { true } else { false }
  }

  package var isDenial: Bool {
    if case .refused(_, "AccessDeniedException") = self { true } else { false }
  }

  package var description: String {
    switch self {
    case .trimmed: "the stream no longer has the records that follow the checkpoint"
    case .expiredIterator: "the shard iterator has expired"
    case .transient(let reason), .throttled(let reason), .refused(let reason, _): reason
    }
  }
}

/// The calls that a sink makes. One implementation speaks HTTP; tests have another.
package protocol StreamsAPI: Sendable {
  func describe(table: String) async throws(StreamsFailure) -> TableFacts
  /// Every shard that the stream still knows, over all pages.
  func shards(of stream: String) async throws(StreamsFailure) -> [StreamShard]
  func iterator(_ stream: String, _ shard: String, _ position: IteratorPosition) async throws(StreamsFailure) -> String
  /// A checkpoint before the shard's oldest record, if the service has one. Without a checkpoint, trimming goes unseen.
  func origin(of shard: String, in stream: String) async throws(StreamsFailure) -> String?
  func records(_ iterator: String, limit: Int) async throws(StreamsFailure) -> RecordsPage
  func scan(
    _ table: String, segment: Int, of segments: Int, after key: [UInt8]?, limit: Int
  ) async throws(StreamsFailure) -> ScanPage
}

extension StreamsAPI {
  func origin(of shard: String, in stream: String) async throws(StreamsFailure) -> String? { nil }
}

/// What a table's items are known by.
package struct TableShape: Equatable, Sendable {
  package var name: String
  package var partitionKey: [UInt8]
  package var sortKey: [UInt8]?

  package init(name: String, partitionKey: String, sortKey: String? = nil) {
    self.name = name
    self.partitionKey = Array(partitionKey.utf8)
    self.sortKey = sortKey.map { Array($0.utf8) }
  }
}
