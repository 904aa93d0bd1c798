internal import Items

/// `checkpoints.json`: how far the function has come in one stream.
struct TriggerCheckpoints: Sendable, Equatable {
  struct Shard: Sendable, Equatable {
    /// The last record that succeeded, was skipped or was given up. Before that, the shard's origin if it has one.
    var position: String?
    var isFinished: Bool = false
    /// No record that the function has yet to get is older than this. Nil if that is not known.
    var unreadSinceMs: Int?
  }

  private static let format: Int = 1

  var table: String
  var stream: String
  /// Older records are skipped. A `LATEST` iterator could not be stored: it expires.
  var notBeforeMs: Int = 0
  var shards: [String: Shard] = [:]

  /// The function has got every change before this time. Nil if that is not known.
  var completeUntilMs: Int? {
    // A shard without a position may have records from before the trigger's first start.
    let times = shards.values.filter { !$0.isFinished }.map { $0.position == nil ? nil : $0.unreadSinceMs }
    return times.contains(nil) ? nil : times.compactMap(\.self).min()
  }

  var json: JSONValue {
    let list: [JSONValue] = shards.sorted { $0.key < $1.key }.map { id, shard in
      JSONValue(fields: [
        "id": .text(id), "position": shard.position.map { JSONValue.text($0) },
        "finished": .bool(shard.isFinished), "unreadSinceMs": shard.unreadSinceMs.map { JSONValue.integer($0) },
      ])
    }
    return JSONValue(fields: [
      "format": .integer(Self.format), "table": .text(table), "stream": .text(stream),
      "notBeforeMs": .integer(notBeforeMs), "shards": .array(list),
    ])
  }
}

extension TriggerCheckpoints {
  init?(_ bytes: [UInt8]) {
    guard let json: JSONValue = try? JSONValue(parsing: bytes), json["format"]?.integer == Self.format,
      let table: String = json["table"]?.text, let stream: String = json["stream"]?.text,
      let notBeforeMs: Int = json["notBeforeMs"]?.integer, let list: [JSONValue] = json["shards"]?.elements
    else { return nil }
    self.init(table: table, stream: stream, notBeforeMs: notBeforeMs)
    for shard in list {
      guard let id: String = shard["id"]?.text, let isFinished: Bool = shard["finished"]?.bool else { return nil }
      shards[id] = Shard(
        position: shard["position"]?.text, isFinished: isFinished, unreadSinceMs: shard["unreadSinceMs"]?.integer)
    }
  }
}
