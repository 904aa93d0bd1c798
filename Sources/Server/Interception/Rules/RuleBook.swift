import Bytes
import Environment
import Settings

/// The rules as one coordinator knows them. It has no clock and does no I/O.
struct RuleBook: Sendable {
  let life: CoordinatorLife
  /// The oldest first.
  private(set) var entries: [RuleEntry] = []
  private var removedIDs: [String] = []

  init(life: CoordinatorLife) { self.life = life }

  /// The rules that can still change a call.
  func inForce(at now: Instant) -> [RuleEntry] {
    entries.filter { $0.isActive(at: now) || !$0.expiredIterators.isEmpty }
  }

  /// Nil if the book is full of active rules.
  mutating func add(_ rule: ErrorRule, id: String, at now: Instant) -> RuleEntry? {
    if entries.count >= InterceptionLimits.rulesMax {
      guard let ended: RuleEntry = entries.first(where: { !$0.isActive(at: now) }) else { return nil }
      remove([ended.id])
    }
    let endsAt: Instant = rule.durationMs.map { now + Span.milliseconds(UInt64($0)) } ?? .distantFuture
    entries.append(
      RuleEntry(
        id: id, rule: rule, owner: life, position: (entries.last?.position ?? 0) &+ 1, knownSince: now, endsAt: endsAt))
    return entries.last
  }

  /// Returns the removed rules. Nil matches every rule.
  mutating func heal(id: String?, accessKey: String?) -> [RuleEntry] {
    var healed: [RuleEntry] = entries.filter { id == nil || $0.id == id }
    if let accessKey { healed.removeAll { $0.rule.accessKey != accessKey } }
    for index in healed.indices { healed[index].end() }
    remove(healed.map(\.id))
    return healed
  }

  /// Counts a matching call. If it falls into the rule's share, returns a seed for further choices about it.
  mutating func draw(_ id: String, at now: Instant) -> UInt64? {
    guard let index: Int = index(of: id), entries[index].isActive(at: now) else { return nil }
    entries[index].matched[life.number, default: 0] &+= 1
    let drawn: UInt64 = entries[index].random.next()
    return Double(drawn >> 11) * 0x1p-53 < entries[index].rule.share ? drawn : nil
  }

  /// Like ``draw(_:at:)``, but passes over an attempt that the rule's `attempts` spares.
  mutating func draw(_ id: String, for attempt: SDKAttempt, at now: Instant) -> UInt64? {
    guard let index: Int = index(of: id), let attemptsMax: Int = entries[index].rule.attempts,
      entries[index].debt.allowsFailure(of: attempt, attemptsMax: attemptsMax), let drawn: UInt64 = draw(id, at: now)
    else { return nil }
    entries[index].debt.noteFailure(of: attempt)
    return drawn
  }

  mutating func noteSuccess(of attempt: SDKAttempt) {
    for index in entries.indices { entries[index].debt.noteSuccess(of: attempt) }
  }

  /// Uses up one of the rule's `calls`. Only the owner can.
  mutating func grant(_ id: String, at now: Instant) -> Bool {
    guard let index: Int = index(of: id), entries[index].owner == life, entries[index].isActive(at: now) else {
      return false
    }
    entries[index].granted += 1
    if entries[index].granted == entries[index].rule.calls { entries[index].end() }
    return true
  }

  mutating func countInjection(_ id: String) {
    if let index: Int = index(of: id) { entries[index].injected[life.number, default: 0] &+= 1 }
  }

  mutating func expire(iterator: UInt64, by id: String) {
    if let index: Int = index(of: id) { entries[index].expire([iterator]) }
  }

  mutating func end(_ id: String) {
    if let index: Int = index(of: id) { entries[index].end() }
  }

  func encoded(at now: Instant) -> [UInt8] {
    var writer: ByteWriter = ByteWriter()
    writer.array(removedIDs) { $0.string($1) }
    writer.array(entries) { $1.encode(into: &$0, at: now) }
    return writer.bytes
  }

  /// Adds what another coordinator knows. A malformed message changes nothing.
  mutating func merge(_ message: [UInt8], at now: Instant) throws {
    var reader: ByteReader = ByteReader(message)
    let removed: [String] = try (0..<reader.count()).map { _ in try reader.string() }
    let others: [RuleEntry] = try (0..<reader.count()).map { _ in try RuleEntry(from: &reader, at: now) }
    try reader.finish()
    for var other in others {
      // The count of an earlier life is lost. To start again at zero would change too many calls.
      if other.rule.calls != nil, other.owner.name == life.name, other.owner != life { other.end() }
      if let index: Int = index(of: other.id) { entries[index].merge(other) } else { entries.append(other) }
    }
    entries.sort { ($0.position, $0.id) < ($1.position, $1.id) }
    remove(removed)
  }

  private mutating func remove(_ ids: [String]) {
    var known: Set<String> = Set(removedIDs)
    removedIDs = (removedIDs + ids.filter { known.insert($0).inserted }).suffix(InterceptionLimits.removedIDsMax)
    entries.removeAll { known.contains($0.id) }
  }

  private func index(of id: String) -> Int? { entries.firstIndex { $0.id == id } }
}
