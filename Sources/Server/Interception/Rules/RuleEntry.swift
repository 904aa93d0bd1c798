import Bytes
import Environment
import Settings

/// One life of a coordinator process.
struct CoordinatorLife: Equatable, Sendable {
  var name: String
  var number: UInt64
}

/// A rule with its state. The state only grows, so coordinators can merge their copies in any order.
struct RuleEntry: Sendable {
  let id: String
  let rule: ErrorRule
  /// Took the rule from the user. It alone counts the rule's `calls`.
  let owner: CoordinatorLife
  /// Orders the rules alike at all coordinators.
  let position: UInt32
  /// When this coordinator learned of the rule. Not shared.
  let knownSince: Instant
  var endsAt: Instant
  /// By the numbers of coordinators' lives.
  var matched: [UInt64: UInt32] = [:]
  var injected: [UInt64: UInt32] = [:]
  /// Their hashes, the newest last.
  private(set) var expiredIterators: [UInt64] = []
  /// Not shared.
  var granted: Int = 0
  /// Not shared.
  var random: SeededRandom
  /// For a rule with `attempts`. Not shared.
  var debt = RetryDebt()

  init(id: String, rule: ErrorRule, owner: CoordinatorLife, position: UInt32, knownSince: Instant, endsAt: Instant) {
    self.id = id
    self.rule = rule
    self.owner = owner
    self.position = position
    self.knownSince = knownSince
    self.endsAt = endsAt
    random = SeededRandom(seed: UInt64(rule.seed))
  }

  func isActive(at now: Instant) -> Bool { now < endsAt }

  mutating func end() { endsAt = .zero }

  mutating func expire(_ iterators: [UInt64]) {
    let all: [UInt64] = expiredIterators + iterators.filter { !expiredIterators.contains($0) }
    expiredIterators = all.suffix(InterceptionLimits.expiredIteratorsMax)
  }

  mutating func merge(_ other: RuleEntry) {
    endsAt = min(endsAt, other.endsAt)
    matched.merge(other.matched) { max($0, $1) }
    injected.merge(other.injected) { max($0, $1) }
    expire(other.expiredIterators)
  }

  func json(at now: Instant) -> String {
    let sums: [Int] = [matched, injected].map { counts in counts.values.reduce(0) { $0 + Int($1) } }
    return "{\"id\": \"\(id)\", \(rule.json.dropFirst().dropLast()), \"active\": \(isActive(at: now)), "
      + "\"matched\": \(sums[0]), \"injected\": \(sums[1])}"
  }

  /// Sends the time that is left, because the clocks of coordinators differ.
  func encode(into writer: inout ByteWriter, at now: Instant) {
    writer.string(id)
    writer.string(rule.json)
    writer.string(owner.name)
    writer.u64(owner.number)
    writer.u32(position)
    writer.u32(isActive(at: now) ? UInt32(clamping: endsAt.since(now).nanoseconds / 1_000_000 + 1) : 0)
    for counts in [matched, injected] {
      writer.array(Array(counts)) { writer, count in
        writer.u64(count.key)
        writer.u32(count.value)
      }
    }
    writer.array(expiredIterators) { $0.u64($1) }
  }

  init(from reader: inout ByteReader, at now: Instant) throws {
    self.init(
      id: try reader.string(), rule: try ErrorRule(parsing: try reader.string(), file: "rule"),
      owner: CoordinatorLife(name: try reader.string(), number: try reader.u64()), position: try reader.u32(),
      knownSince: now, endsAt: .distantFuture)
    guard id.utf8.count <= 8, UInt32(id, radix: 16) != nil else { throw MalformedBytes("a rule's id is no number") }
    let leftMs: UInt32 = try reader.u32()
    if leftMs < .max { endsAt = leftMs == 0 ? .zero : now + .milliseconds(UInt64(leftMs)) }
    matched = try Self.counts(&reader)
    injected = try Self.counts(&reader)
    expire(try (0..<reader.count()).map { _ in try reader.u64() })
  }

  private static func counts(_ reader: inout ByteReader) throws -> [UInt64: UInt32] {
    Dictionary(try (0..<reader.count()).map { _ in (try reader.u64(), try reader.u32()) }) { max($0, $1) }
  }
}
