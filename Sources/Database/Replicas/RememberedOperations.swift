import Bytes
import DequeModule
import Environment
import Messages
import Raft

/// Which stamped changes a group has applied, with their answers, so that none is applied twice (``OperationStamp``).
///
/// What the log says of it is built from entries, and travels with the store's metadata, so that a restart and a snapshot
/// have it as of the same entry as the rows. What a leader has proposed or decided besides goes with its leadership.
///
/// A change is forgotten once the group's logical time is ``OperationStamp/windowMs`` ahead of it, and this process has known
/// it for as long by its own steady clock: a time that jumps, because somebody's clock does, forgets nothing. Those of one
/// coordinator go in the order of their numbers, and the number up to which they went stays. So a forgotten change is not
/// taken for a new one, whatever issue time a wrong clock gave it.
struct RememberedOperations {
  enum State {
    /// Appended by this leader. The answer is nil if applying the entry makes it.
    case proposed(LogIndex, Answer?)
    case applied(Answer)
    /// Answered by this leader without an entry: an earlier request for it that comes late must not find otherwise. The
    /// answer may rest on the proposal at that index, and is then given only after it.
    case decided(Answer, after: LogIndex?)
  }

  enum Finding {
    case fresh
    case known(State)
    /// Too old for the shard to know.
    case expired
    /// It was answered, or forgotten.
    case answered
  }

  fileprivate struct Record {
    var sequence: UInt64
    var issuedAtMs: UInt64
    var state: State
    /// By the steady clock of this process; zero for what was known at its start.
    var knownSince = Instant.zero

    /// Whether the store's metadata gets an item from it.
    var hasItem: Bool {
      if case .applied(.written(let write)) = state { write.old != nil || write.new != nil } else { false }
    }
  }

  fileprivate struct Session {
    var origin: UInt64
    /// Every change below it has its answer, or is forgotten.
    var answeredBelow: UInt64 = 0
    var newestMs: UInt64 = 0
    /// Ascending by sequence.
    var records: Deque<Record> = []
  }

  /// Few, in the order in which they were first seen; the one used last is likely used next.
  private var sessions: [Session] = []
  private var lastUsed = 0
  private var sweptAtMs: UInt64 = 0
  /// The group's logical time: the highest issue time in its log since it was last set.
  private(set) var timeMs: UInt64 = 0
  private var now = Instant.zero
  private var startedAt: Instant?

  /// Forgotten records are looked for no more often than this, in logical time.
  private static let sweepIntervalMs: UInt64 = 1_000
  private static let window = Span.milliseconds(OperationStamp.windowMs)
  /// Coordinators of which nothing but a number is left; more are not kept.
  private static let silentMax = 256

  init() {}

  var count: Int { sessions.reduce(0) { $0 + $1.records.count } }

  func find(_ stamp: OperationStamp) -> Finding {
    let session = position(of: stamp.origin)
    if let session, let state = sessions[session].state(of: stamp.sequence) { return .known(state) }
    if Self.isExpired(stamp.issuedAtMs, at: timeMs) { return .expired }
    guard let session, stamp.sequence < sessions[session].answeredBelow else { return .fresh }
    return .answered
  }

  /// What is applied from here on is applied at that time of this process's steady clock.
  mutating func pass(to now: Instant) {
    startedAt = startedAt ?? now
    self.now = now
  }

  /// The leader has appended the change.
  mutating func propose(_ stamp: OperationStamp, at index: LogIndex, _ answer: Answer?) {
    set(.proposed(index, answer), stamp)
  }

  /// The leader has answered the change without an entry.
  mutating func decide(_ stamp: OperationStamp, _ answer: Answer, after: LogIndex?) {
    set(.decided(answer, after: after), stamp)
  }

  /// The change's entry is applied.
  mutating func apply(_ stamp: OperationStamp, _ answer: Answer) {
    timeMs = max(timeMs, stamp.issuedAtMs)
    set(.applied(answer), stamp)
    sweep()
  }

  /// An entry says what time it is: the log was far ahead of that. Nothing is of a later time any more.
  mutating func setTime(_ timeMs: UInt64) {
    self.timeMs = timeMs
    sweptAtMs = min(sweptAtMs, timeMs)
    for session in sessions.indices {
      sessions[session].newestMs = min(sessions[session].newestMs, timeMs)
      for record in sessions[session].records.indices {
        sessions[session].records[record].issuedAtMs = min(sessions[session].records[record].issuedAtMs, timeMs)
      }
    }
  }

  /// Forgets the answers with items that were known at `time`, also if no write moves the logical time. False while the
  /// window of one of them is still open.
  mutating func forgetItems(knownAt time: Instant, now: Instant) -> Bool {
    pass(to: now)
    for session in sessions.indices {
      let records = sessions[session].records
      guard let last = records.lastIndex(where: { $0.knownSince <= time && $0.hasItem }) else { continue }
      for record in records[...last] {
        if case .proposed = record.state { return false }
        guard now.since(max(record.knownSince, startedAt ?? now)) >= Self.window else { return false }
      }
      sessions[session].answeredBelow = max(sessions[session].answeredBelow, records[last].sequence + 1)
      sessions[session].records.removeFirst(last + 1)
    }
    return true
  }

  /// The leader's own knowledge goes.
  mutating func stepDown() {
    for session in sessions.indices {
      sessions[session].records.removeAll { if case .applied = $0.state { false } else { true } }
    }
  }

  private static func isExpired(_ issuedAtMs: UInt64, at timeMs: UInt64) -> Bool {
    timeMs >= OperationStamp.windowMs && issuedAtMs <= timeMs - OperationStamp.windowMs
  }

  private func position(of origin: UInt64) -> Int? {
    if lastUsed < sessions.count, sessions[lastUsed].origin == origin { return lastUsed }
    return sessions.firstIndex { $0.origin == origin }
  }

  private mutating func set(_ state: State, _ stamp: OperationStamp) {
    let session = position(of: stamp.origin) ?? sessions.count
    if session == sessions.count { sessions.append(Session(origin: stamp.origin)) }
    lastUsed = session
    sessions[session].set(
      Record(sequence: stamp.sequence, issuedAtMs: stamp.issuedAtMs, state: state, knownSince: now),
      answeredBelow: stamp.answeredBelow)
  }

  private mutating func sweep() {
    guard timeMs - sweptAtMs >= Self.sweepIntervalMs else { return }
    sweptAtMs = timeMs
    for session in sessions.indices {
      while let first = sessions[session].records.first, isForgotten(first) {
        sessions[session].answeredBelow = max(sessions[session].answeredBelow, first.sequence + 1)
        sessions[session].records.removeFirst()
      }
    }
    forgetSessions()
  }

  private func isForgotten(_ record: Record) -> Bool {
    guard case .applied = record.state, Self.isExpired(record.issuedAtMs, at: timeMs) else { return false }
    return now.since(max(record.knownSince, startedAt ?? now)) >= Self.window
  }

  /// The one that was silent for longest goes first.
  private mutating func forgetSessions() {
    let silent = sessions.filter { $0.records.isEmpty && Self.isExpired($0.newestMs, at: timeMs) }
    guard silent.count > Self.silentMax else { return }
    let oldest = silent.ordered { ($0.newestMs, $0.origin) < ($1.newestMs, $1.origin) }
    let gone = Set(oldest.prefix(silent.count - Self.silentMax).map(\.origin))
    sessions.removeAll { gone.contains($0.origin) }
  }
}

extension RememberedOperations.Session {
  /// Where the record with that sequence is or would be; usually at the end.
  fileprivate func place(of sequence: UInt64) -> Int {
    guard !records.isEmpty, records[records.count - 1].sequence >= sequence else { return records.count }
    var low = 0
    var high = records.count
    while low < high {
      let middle = (low + high) / 2
      if records[middle].sequence < sequence { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// Nil for a change that is not known.
  fileprivate func state(of sequence: UInt64) -> RememberedOperations.State? {
    let place = place(of: sequence)
    return place < records.count && records[place].sequence == sequence ? records[place].state : nil
  }

  fileprivate mutating func set(_ record: RememberedOperations.Record, answeredBelow: UInt64) {
    self.answeredBelow = max(self.answeredBelow, answeredBelow)
    newestMs = max(newestMs, record.issuedAtMs)
    let place = place(of: record.sequence)
    if place < records.count, records[place].sequence == record.sequence {
      records[place] = record
    } else if place == records.count {
      records.append(record)
    } else {
      records.insert(record, at: place)
    }
    while !records.isEmpty, records[0].sequence < self.answeredBelow {
      if case .proposed = records[0].state { break }
      records.removeFirst()
    }
  }
}

/// The block that goes with the store's metadata.
///
/// ```
/// logical time (varint) | sessions (array): origin (u64) | answered below (varint) | newest issue time (varint) |
/// records (array): sequence (varint) | issue time (varint) | answer
/// ```
extension RememberedOperations {
  func encode(into writer: inout ByteWriter) {
    writer.varint(timeMs)
    writer.array(sessions.ordered { $0.origin < $1.origin }) { writer, session in
      writer.u64(session.origin)
      writer.varint(session.answeredBelow)
      writer.varint(session.newestMs)
      let applied = session.records.compactMap { record in
        if case .applied(let answer) = record.state { (record, answer) } else { nil }
      }
      writer.array(applied) { writer, entry in
        writer.varint(entry.0.sequence)
        writer.varint(entry.0.issuedAtMs)
        entry.1.encode(into: &writer)
      }
    }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    timeMs = try reader.varint()
    sweptAtMs = timeMs
    sessions = try reader.array { (input) throws(MalformedBytes) in
      var session = Session(origin: try input.u64())
      session.answeredBelow = try input.varint()
      session.newestMs = try input.varint()
      let records = try input.array { (input) throws(MalformedBytes) in
        let sequence = try input.varint()
        let issuedAtMs = try input.varint()
        return Record(sequence: sequence, issuedAtMs: issuedAtMs, state: .applied(try Answer(from: &input)))
      }
      session.records = Deque(records)
      return session
    }
  }
}
