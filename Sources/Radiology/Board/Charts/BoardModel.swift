internal import Client
internal import Items
internal import OS

/// What the board shows, and which patients have changed since each version of it.
actor BoardModel {
  private var cards: [String: BoardCards] = [:]
  /// The patient that changed in each version after `baseVersion`.
  private var changed: [String] = []
  /// Begins with the time, so that a page's version from before a restart is not taken for a current one.
  private var baseVersion: Int = EpochTime.nowMs * 1_000
  /// Pages read the review list again when this changes.
  private var reviewVersion = EpochTime.nowMs * 1_000
  private(set) var doubts = OpenDoubts()
  /// The newest read of each patient that is being read.
  private var tickets: [String: Int] = [:]
  private var lastTicket: Int = 0
  /// For each shard: all its changes before this time are shown.
  private var shardTimes: [String: ContinuousClock.Instant] = [:]
  private var isLoaded: Bool = false
  private var isPartial: Bool = false
  /// Whether older unread examinations may still be missing.
  private var isSearching = false
  /// Whether a patient or a part of a chart found no room. Only a new load brings back an old unread examination.
  private var hasOverflowed = false
  private var lastAsked: ContinuousClock.Instant?

  var patients: Set<String> { Set(cards.keys) }

  var isWatched: Bool { lastAsked.map { ContinuousClock.now - $0 < BoardLimits.unwatched } ?? false }

  private var version: Int { baseVersion + changed.count }

  /// Pages keep what they have until the board is loaded again.
  func forget() {
    baseVersion = version + 1
    (cards, changed, tickets, shardTimes, isLoaded) = ([:], [], [:], [:], false)
    hasOverflowed = false
    doubts.forget()
    noteReviewChange()
  }

  func noteReviewChange() { reviewVersion += 1 }

  func noteDoubts(arePartial: Bool) { doubts.note(isPartial: arePartial) }

  func noteLoaded(isPartial: Bool, isSearching: Bool) {
    (isLoaded, self.isPartial, self.isSearching) = (true, isPartial, isSearching)
  }

  func note(_ shard: String, isShownUntil time: ContinuousClock.Instant) {
    shardTimes[shard] = max(time, shardTimes[shard] ?? time)
  }

  /// A new shard continues a closed one, so it is as far behind as the board.
  func note(openShards: [String]) {
    let oldest: ContinuousClock.Instant = shardTimes.values.min() ?? .now
    shardTimes = Dictionary(openShards.map { ($0, shardTimes[$0] ?? oldest) }) { first, _ in first }
  }

  /// To be taken before a patient is read. Of reads that overlap, only the one that began last counts.
  func ticket(for patient: String) -> Int {
    lastTicket += 1
    tickets[patient] = lastTicket
    return lastTicket
  }

  func show(_ new: BoardCards?, doubts rows: [DoubtRow], of patient: String, ticket: Int) {
    guard tickets[patient] == ticket else { return }
    tickets[patient] = nil
    cards[patient] = new
    doubts.show(rows, of: patient)
    if new?.isCut == true { hasOverflowed = true }
    if cards.count > BoardLimits.patientsMax { (cards[patient], hasOverflowed) = (nil, true) }
    changed.append(patient)
    guard changed.count >= 2 * BoardLimits.changesKeptMax else { return }
    changed.removeFirst(BoardLimits.changesKeptMax)
    baseVersion += BoardLimits.changesKeptMax
  }

  /// Waits a little for a change. The first pause also gathers changes that come close together.
  func changes(after known: Int, forWall: Bool) async -> [UInt8] {
    let deadline: ContinuousClock.Instant = .now + BoardLimits.pollWait
    lastAsked = .now
    repeat {
      try? await TaskTimer.sleep(for: .milliseconds(100))
    } while (!isLoaded || known == version) && .now < deadline
    guard isLoaded, let shownUntil: ContinuousClock.Instant = shardTimes.values.min() else {
      return JSONValue(fields: ["loading": .bool(true)]).serialized
    }
    let isWhole: Bool = !(baseVersion...version).contains(known)
    let ids: Set<String> = isWhole ? patients : Set(changed[(known - baseVersion)...])
    let state: JSONValue = JSONValue(fields: [
      "version": .integer(version), "whole": .bool(isWhole), "partial": .bool(isPartial || hasOverflowed),
      "searching": .bool(isSearching), "reviewVersion": .integer(reviewVersion),
      "doubtsVersion": .integer(doubts.version), "nowMs": .integer(EpochTime.nowMs),
      "behindMs": .integer(Int(shownUntil.duration(to: .now) / Duration.milliseconds(1))),
      "gone": .array(ids.filter { cards[$0] == nil }.map { forWall ? BoardChart.wallAlias($0) : JSONValue.text($0) }),
    ])
    return Self.document(state, patients: ids.compactMap { forWall ? cards[$0]?.wall : cards[$0]?.desk })
  }

  private static func document(_ state: JSONValue, patients: [[UInt8]]) -> [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.key("state")
    writer.value(state)
    writer.key("patients")
    writer.beginArray()
    for patient in patients { writer.rawValue(patient) }
    writer.endArray()
    writer.endObject()
    return writer.bytes
  }
}
