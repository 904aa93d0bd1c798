public import Environment
public import Messages

/// What time it is in a region: the median of the wall clocks of its nodes, so that no single clock decides what is old
/// enough to be deleted.
///
/// Each clock counts from when it was last heard, carried forward on the steady clock of this process. The own one is a
/// vote among others. Until two were heard the time is not known.
///
/// - In a region of one or two nodes the clocks of coordinators count as well.
/// - Of an even number of clocks the two in the middle may disagree. What was agreed on before then decides, carried forward
///   too: a clock that jumps does not take the other one with it. Where nothing was agreed on yet, as after a start with two
///   clocks that differ, the time is known to lie between them. Another region's time then decides which of them is right.
/// - Steady clocks are better than wall clocks over minutes. So a time that jumps is believed once it has lasted: a wrong clock
///   that was just put right may still count here when the next one goes wrong. One that was wrong when it fell silent does
///   not count.
///
/// One for a node and all its replicas, confined to its loop.
public final class ClusterClock {
  private struct Vote {
    var teller: ClockReading.Teller
    /// How far the clock is ahead of this process's steady clock.
    var leadMs: Int64
    var heardAt: Instant
    /// The teller was a node of the region when it was heard, and is none any more.
    var hasLeft: Bool = false
  }

  private let own: NodeID
  private let hasOtherRegions: Bool
  private var nodes: [NodeID] = []
  private var votes: [Vote] = []
  private var startedAt: Instant?
  private var tickedAt: Instant?
  /// The time now, as two leads over the steady clock; nil while it is not known.
  private var agreed: (earliest: Int64, latest: Int64)?
  /// The newest one about which there was no doubt.
  private var undisputed: Int64?

  /// Since when most clocks show another time than that.
  private var doubtedSince: Instant?
  /// Since when the clocks disagree and nothing decides between them.
  private var disputedSince: Instant?
  /// The last time that another region was sure of.
  private var elsewhere: (leadMs: Int64, heardAt: Instant)?

  /// For so long they have to.
  private static let patience = Span.seconds(60)
  private static let silenceMax = Span.seconds(10)
  /// Clocks that are closer to each other than this agree.
  static let toleranceMs: Int64 = 5_000
  /// From so many nodes on, their clocks alone count.
  private static let nodesMin = 3
  private static let coordinatorsMax = 8
  /// So long after its start a node may still hear of others.
  private static let learningTime = Span.seconds(5)
  private static let settlingTime = Span.seconds(2)
  /// So long changes wait for another region to decide between clocks that disagree.
  private static let askingTime: Span = .seconds(3)

  /// - Parameter own: the node itself.
  public init(own: NodeID, hasOtherRegions: Bool = false) {
    self.own = own
    self.hasOtherRegions = hasOtherRegions
  }

  // MARK: Clocks

  /// What the node's own clock shows; nil if it has none. To be called with each tick.
  ///
  /// - Parameter nodes: those of the region.
  public func tick(_ wallTimeMs: WallTimeMs?, nodes: [NodeID], now: Instant) {
    beginAgainAfterStandingStill(now)
    if nodes != self.nodes { noteLeavers(staying: nodes) }
    self.nodes = nodes
    guard let wallTimeMs else { return }
    hear(Vote(teller: .node(own), leadMs: now.lead(of: wallTimeMs), heardAt: now))
    settle(now)
  }

  private func noteLeavers(staying: [NodeID]) {
    for place in votes.indices {
      guard case .node(let node) = votes[place].teller, nodes.contains(node) else { continue }
      votes[place].hasLeft = !staying.contains(node)
    }
  }

  /// What was heard before may have been wrong and be right by now. Without a time to compare it with, it says nothing.
  private func beginAgainAfterStandingStill(_ now: Instant) {
    if undisputed == nil, let tickedAt, now.since(tickedAt) > ClockTeller.delayMax {
      votes = []
      startedAt = now
    }
    startedAt = startedAt ?? now
    tickedAt = now
  }

  /// False if it was under way for too long, or nobody knows for how long.
  @discardableResult public func hear(_ reading: ClockReading, now: Instant) -> Bool {
    let sentAfter = Instant(nanoseconds: reading.takenAfter)
    guard reading.takenAfter > 0, sentAfter <= now, now.since(sentAfter) <= ClockTeller.delayMax,
      reading.teller != .node(own)
    else { return false }
    hear(Vote(teller: reading.teller, leadMs: now.lead(of: reading.wallTimeMs), heardAt: now))
    settle(now)
    return true
  }

  /// Another region's time is no vote. It only chooses among clocks of this region that disagree.
  public func hearOtherRegion(_ time: AgreedTime, now: Instant) {
    let leadMs: Int64 = now.lead(of: time.earliestMs)
    guard Self.agree(leadMs, now.lead(of: time.latestMs)) else { return }
    elsewhere = (leadMs, now)
    settle(now)
  }

  private func hear(_ vote: Vote) {
    if let place = votes.firstIndex(where: { $0.teller == vote.teller }) {
      (votes[place].leadMs, votes[place].heardAt) = (vote.leadMs, vote.heardAt)
      return
    }
    votes.append(vote)
    let coordinators = votes.filter { !$0.teller.isNode }
    guard coordinators.count > Self.coordinatorsMax, let oldest = coordinators.min(by: { $0.heardAt < $1.heardAt })
    else { return }
    votes.removeAll { $0.teller == oldest.teller }
  }

  private func counts(_ vote: Vote, _ now: Instant) -> Bool {
    if let undisputed, now.since(vote.heardAt) > Self.silenceMax, !Self.agree(vote.leadMs, undisputed) { return false }
    // A replaced node may leave before its successor has settled the time. Its clock still helps with that.
    if vote.hasLeft, undisputed == nil { return true }
    switch vote.teller {
    case .node(let node): return node == own || nodes.contains(node)
    case .coordinator: return nodes.count < Self.nodesMin
    }
  }

  private static func agree(_ left: Int64, _ right: Int64) -> Bool { abs(left - right) <= toleranceMs }

  private func settle(_ now: Instant) {
    // A node that stood still has no time for a moment. That does not end a dispute, or changes would wait again.
    defer { if agreed != nil { disputedSince = isDisputed ? disputedSince ?? now : nil } }
    #if GANTRY_PLANTS
      if Plants.planted == .ownClockDecides, let vote = votes.first(where: { $0.teller == .node(own) }) {
        agreed = (vote.leadMs, vote.leadMs)
        return
      }
    #endif
    var leads = votes.filter { counts($0, now) }.map(\.leadMs)
    guard leads.count > 1 else {
      agreed = undisputed.map { ($0, $0) }
      return
    }
    if leads.count % 2 == 0, let undisputed { leads.append(undisputed) }
    leads.sort()
    var (lower, upper): (Int, Int) = ((leads.count - 1) / 2, leads.count / 2)
    if lower == upper, !Self.agree(leads[lower - 1], leads[lower]), !Self.agree(leads[lower], leads[lower + 1]) {
      // The clock in the middle is alone: it may be as wrong as the others.
      (lower, upper) = (0, leads.count - 1)
    }
    if !Self.agree(leads[lower], leads[upper]), let elsewhere, now.since(elsewhere.heardAt) <= Self.silenceMax,
      let right: Int = (lower...upper).first(where: { Self.agree(leads[$0], elsewhere.leadMs) })
    {
      (lower, upper) = (right, right)
    }
    follow(leads[lower], leads[upper], now)
  }

  private func follow(_ earliest: Int64, _ latest: Int64, _ now: Instant) {
    if let trusted = trustedTime(against: earliest, latest) {
      let since = doubtedSince ?? now
      doubtedSince = since
      guard now.since(since) >= Self.patience else {
        agreed = trusted
        return
      }
    }
    doubtedSince = nil
    agreed = (earliest, latest)
    if Self.agree(earliest, latest), hasSettled(now) { undisputed = earliest }
  }

  /// The time to keep for now, if the clocks contradict what is known; otherwise nil.
  private func trustedTime(against earliest: Int64, _ latest: Int64) -> (earliest: Int64, latest: Int64)? {
    if let undisputed {
      return Self.agree(earliest, undisputed) && Self.agree(latest, undisputed) ? nil : (undisputed, undisputed)
    }
    // Clocks that disagree cannot narrow the bounds: the right one may just have jumped.
    guard let agreed, !Self.agree(earliest, latest) else { return nil }
    let (lower, upper): (Int64, Int64) = (min(earliest, agreed.earliest), max(latest, agreed.latest))
    return Self.agree(earliest, lower) && Self.agree(latest, upper) ? nil : (lower, upper)
  }

  // MARK: Time

  /// Whether the clocks that were heard disagree, and nothing tells which of them is right.
  public var isDisputed: Bool { agreed.map { !Self.agree($0.earliest, $0.latest) } ?? false }

  /// How far the clocks are apart, once every other clock had time to decide between them; otherwise nil.
  public func lastingDisputeMs(_ now: Instant) -> UInt64? {
    guard let disputedSince, now.since(disputedSince) >= Self.learningTime else { return nil }
    return time(now).map { $0.latestMs - $0.earliestMs }
  }

  /// Nil until two clocks were heard.
  public func time(_ now: Instant) -> AgreedTime? {
    agreed.map {
      AgreedTime(earliestMs: now.wallTimeMs(leadMs: $0.earliest), latestMs: now.wallTimeMs(leadMs: $0.latest))
    }
  }

  /// By which things are old enough to be deleted; nil while nothing may be for its age.
  public func ageTimeMs(_ now: Instant) -> WallTimeMs? { hasSettled(now) ? time(now)?.earliestMs : nil }

  /// For what needs some time: the region's, else the node's own; nil if it has none either.
  public func bestTimeMs(_ now: Instant) -> WallTimeMs? { time(now)?.latestMs ?? ownTimeMs(now) }

  /// Clocks that disagree with the region's time by more than `ms`: this node's own and those of coordinators, and how many
  /// milliseconds they are ahead; negative: behind.
  public func errors(above ms: Int64) -> [(teller: ClockReading.Teller, aheadMs: Int64)] {
    guard let agreed else { return [] }
    return votes.compactMap { vote in
      let ahead = vote.leadMs - min(max(vote.leadMs, agreed.earliest), agreed.latest)
      return abs(ahead) > ms && (vote.teller == .node(own) || !vote.teller.isNode) ? (vote.teller, ahead) : nil
    }
  }

  /// The time with which a change enters the log that was issued at `issuedAtMs`: that time itself unless the region's clocks
  /// say otherwise. A coordinator whose clock is wrong so writes like any other.
  ///
  /// Never before the region's time: what is written now must not look old.
  ///
  /// - Parameter mayBeAhead: a time in the future stops nothing. While clocks disagree, the change then gets the later one.
  /// - Returns: nil if nothing tells yet whether the coordinator or this node is wrong. That lasts some seconds at most.
  func entryTimeMs(issuedAtMs: UInt64, mayBeAhead: Bool = false, now: Instant) -> UInt64? {
    if hasOtherRegions, let disputedSince, now.since(disputedSince) < Self.askingTime { return nil }
    if let time = time(now) {
      if mayBeAhead, isDisputed { return time.latestMs }
      let isAhead = issuedAtMs > time.latestMs + UInt64(Self.toleranceMs)
      return isAhead ? time.latestMs : max(issuedAtMs, time.earliestMs)
    }
    guard let own = ownTimeMs(now), isLearning(now) else { return issuedAtMs }
    let distance = max(own, issuedAtMs) - min(own, issuedAtMs)
    return distance > UInt64(Self.toleranceMs) ? nil : issuedAtMs
  }

  /// A time that a log has, or another region tells, as far as it can be true.
  func plausible(_ timeMs: UInt64, now: Instant) -> UInt64 {
    time(now).map { min(timeMs, $0.latestMs + UInt64(Self.toleranceMs)) } ?? timeMs
  }

  private func ownTimeMs(_ now: Instant) -> WallTimeMs? {
    votes.first { $0.teller == .node(own) }.map { now.wallTimeMs(leadMs: $0.leadMs) }
  }

  /// By then every clock that can be heard was heard again.
  private func hasSettled(_ now: Instant) -> Bool { startedAt.map { now.since($0) >= Self.settlingTime } ?? false }

  private func isLearning(_ now: Instant) -> Bool {
    startedAt.map { now.since($0) < Self.learningTime } ?? false
  }
}

extension ClockReading.Teller {
  fileprivate var isNode: Bool {
    if case .node = self { return true }
    return false
  }
}
