internal import CHiredis
internal import Glibc
internal import OS
internal import Settings

enum RedisFailure: Error, CustomStringConvertible {
  case unreachable, persists
  case noPassword(file: String)
  /// Only the error's first word is kept. The rest may quote a value.
  case refused(code: String)

  var description: String {
    switch self {
    case .unreachable: "it does not answer"
    case .persists: "it would write patients to disk; start it with --save '' --appendonly no"
    case .noPassword(let file): "the password file \(file) is empty or cannot be read"
    case .refused(let code): "it answers \(code); check its password, rights and memory policy"
    }
  }
}

/// One connection of hiredis. Its calls block.
///
/// `@unchecked Sendable`: its owner lets one thread use it at a time.
final class RedisConnection: @unchecked Sendable {
  private let context: UnsafeMutablePointer<redisContext>

  init(_ address: RedisAddress) throws {
    let timeout = timeval(tv_sec: 0, tv_usec: CacheLimits.redisTimeoutMs * 1_000)
    guard let opened = redisConnectWithTimeout(address.server.host, Int32(address.server.port), timeout) else {
      throw RedisFailure.unreachable
    }
    context = opened
    guard context.pointee.err == 0, redisSetTimeout(context, timeout) == REDIS_OK else {
      throw RedisFailure.unreachable
    }
    if let file = address.passwordFile {
      guard let password = Files.text(file, bytesMax: 4_096)?.split(whereSeparator: \.isNewline).first else {
        throw RedisFailure.noPassword(file: file)
      }
      try send([["AUTH", address.user, String(password)].compactMap { $0 }])
    }
    try send([address.database == 0 ? ["PING"] : ["SELECT", "\(address.database)"]])
  }

  deinit { redisFree(context) }

  /// Sends the commands together, and returns the strings of all replies. No word may contain a zero byte.
  @discardableResult func send(_ commands: [[String]]) throws -> [[UInt8]?] {
    for command in commands {
      let copies = command.map { strdup($0) }
      defer { for copy in copies { free(copy) } }
      var words = copies.map { UnsafePointer($0) }
      guard redisAppendCommandArgv(context, Int32(words.count), &words, nil) == REDIS_OK else {
        throw RedisFailure.unreachable
      }
    }
    return try commands.flatMap { _ in
      var reply: UnsafeMutableRawPointer?
      guard redisGetReply(context, &reply) == REDIS_OK, let reply else { throw RedisFailure.unreachable }
      defer { freeReplyObject(reply) }
      return try Self.strings(reply.load(as: redisReply.self))
    }
  }

  /// Nil if the server hides its settings, as managed services do.
  func persists() throws -> Bool? {
    do {
      let values = try ["save", "appendonly"].flatMap { try send([["CONFIG", "GET", $0]]).dropFirst() }
      return values.count == 2 ? values != [[], Array("no".utf8)] : nil
    } catch RedisFailure.refused {
      return nil
    }
  }

  private static func strings(_ reply: redisReply) throws -> [[UInt8]?] {
    switch reply.type {
    case REDIS_REPLY_STRING: [Array(UnsafeRawBufferPointer(start: reply.str, count: reply.len))]
    case REDIS_REPLY_ARRAY: try (0..<reply.elements).flatMap { try strings(reply.element[$0]!.pointee) }
    case REDIS_REPLY_ERROR:
      throw RedisFailure.refused(code: String(String(cString: reply.str).prefix(while: \.isUppercase)))
    default: [nil]
    }
  }
}
