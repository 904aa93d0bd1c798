internal import Items

/// How far the copy of one table has come. It never runs ahead of the target's acknowledgements.
struct CopyCheckpoint: Sendable {
  /// The raw values are stored.
  enum Stage: String, Sendable {
    case new, scanning, following
    /// A comparison found differences.
    case differs
    /// The target belongs to its application now. Nothing is written to it any more.
    case finished
  }

  /// The identities of the two tables.
  let source: String
  let target: String
  var stage: Stage = .new
  /// Whether the target may have items that the source lacks, and that no stream record will delete.
  var needsSweep: Bool = false
  var stream: String?
  /// Whether the stream is Gantry's, which shows each change at once.
  var isStreamPrompt: Bool = false
  /// For each segment of the scan: null before its first page, the key to go on after, or true at its end.
  var segments: [JSONValue] = []
  /// For each shard: null before its first record, the last sequence number that was applied, or true at its end.
  var shards: [String: JSONValue] = [:]
  /// Keys of writes whose outcome was unknown. Such a write may land after a newer one.
  var doubtfulKeys: Set<EncodedItem> = []
  var items: Int = 0
  var changes: Int = 0

  static let ended: JSONValue = .bool(true)

  func json() throws -> JSONValue {
    JSONValue(fields: [
      "source": .text(source), "target": .text(target), "stage": .text(stage.rawValue),
      "needsSweep": .bool(needsSweep), "stream": stream.map { JSONValue.text($0) },
      "isStreamPrompt": .bool(isStreamPrompt),
      "segments": .array(segments), "shards": .object(shards.map { .init(name: Array($0.key.utf8), value: $0.value) }),
      "doubtfulKeys": .array(try doubtfulKeys.map { try $0.json() }), "items": .integer(items),
      "changes": .integer(changes),
    ])
  }
}

extension CopyCheckpoint {
  init?(_ json: JSONValue) {
    guard let source: String = json["source"]?.text, let target: String = json["target"]?.text,
      let stage: Stage = json["stage"]?.text.flatMap(Stage.init), let needsSweep: Bool = json["needsSweep"]?.bool,
      let segments: [JSONValue] = json["segments"]?.elements, let shards: JSONValue = json["shards"],
      let keys: [JSONValue] = json["doubtfulKeys"]?.elements
    else { return nil }
    self.init(
      source: source, target: target, stage: stage, needsSweep: needsSweep, stream: json["stream"]?.text,
      isStreamPrompt: json["isStreamPrompt"]?.bool == true, segments: segments,
      doubtfulKeys: Set(keys.compactMap { EncodedItem(json: $0) }), items: json["items"]?.integer ?? 0,
      changes: json["changes"]?.integer ?? 0)
    for shard in shards.fields { self.shards[String(decoding: shard.name, as: UTF8.self)] = shard.value }
  }
}
