internal import OS

extension RedisAddress {
  /// The connection waits only as long as a cache may, which a busy machine can exceed.
  private static let attemptsMax = 10

  /// Counts the cache's entries, and deletes them if asked. Keys do not tell whose an entry is. It blocks.
  package func countEntries(deleting: Bool) throws -> Int {
    for _ in 1..<Self.attemptsMax {
      do { return try scan(deleting: deleting) } catch RedisFailure.unreachable { Pause.milliseconds(100) }
    }
    return try scan(deleting: deleting)
  }

  private func scan(deleting: Bool) throws -> Int {
    let connection = try RedisConnection(self)
    var cursor = "0"
    var count = 0
    repeat {
      let reply = try connection.send([["SCAN", cursor, "MATCH", "\(ReadThrough.keyPrefix)*", "COUNT", "1000"]])
      let words = reply.map { String(decoding: $0 ?? [], as: UTF8.self) }
      if deleting, words.count > 1 { try connection.send([["DEL"] + words.dropFirst()]) }
      cursor = words.first ?? "0"
      count += words.dropFirst().count
    } while cursor != "0"
    return count
  }
}
