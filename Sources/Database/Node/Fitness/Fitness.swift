import Bytes
import Environment

/// Why a node is a much worse leader than the others.
public enum Impairment: String, Sendable {
  case slowDisk, lossyLinks, slowLinks

  /// Continues a sentence that begins with the node.
  public var complaint: String {
    switch self {
    case .slowDisk: "has a much slower disk than the others"
    case .lossyLinks: "loses many more messages than the others"
    case .slowLinks: "has much slower links than the others"
    }
  }
}

/// A node's verdict on its own disk and links. It only compares, so nobody is impaired while all are equally bad.
struct Fitness {
  enum Standing: UInt8 {
    case fit
    /// It was impaired a while ago. It keeps what it leads, but gets no more.
    case recovering
    case impaired
  }

  /// Each is nil if it was not measured lately.
  struct Figures: Equatable {
    var syncTime: Span?
    /// See ``LinkGauge/losses``.
    var losses: UInt64?
    var roundTrip: Span?
  }

  /// A difference must last this long. The others' figures are a pulse old.
  private static let patience = Span.milliseconds(500)
  /// Each relapse doubles the time to recover.
  private static let recovery = (shortest: Span.seconds(10), longest: Span.seconds(640))
  /// Smaller differences are chance.
  private static let timeMargin = Span.milliseconds(25)
  static let lossMargin: UInt64 = 6
  /// So many bytes of entries between two verdicts may fill the node's own links. They would fill the next leader's too.
  private static let heavyTrafficBytes = 256 << 10
  /// Round trips are remembered for so long.
  private static let heavyTrafficShows = Span.seconds(2)

  private(set) var impairment: Impairment?
  private(set) var standing = Standing.fit
  private var heavyTrafficUntil = Instant.zero
  private var worseSince: Instant?
  private var recoveryTime = Span.zero
  private var recoveredAt = Instant.zero
  /// What the others' syncs took when this disk was slow. Only a sync like theirs clears it, and no idle time does.
  private var syncToMatch: Span?

  /// - Parameters:
  ///   - own: low estimates, while those of `others` are high ones. So a change that hits all impairs nobody.
  ///   - sentBytes: of entries, since the last verdict.
  mutating func judge(_ own: Figures, beside others: [Figures], sentBytes: Int = 0, now: Instant) {
    if sentBytes >= Self.heavyTrafficBytes { heavyTrafficUntil = now + Self.heavyTrafficShows }
    var own = own
    if now < heavyTrafficUntil { own.roundTrip = nil }
    let usual = Figures(
      syncTime: others.compactMap(\.syncTime).lowerMedian ?? syncToMatch,
      losses: others.compactMap(\.losses).lowerMedian, roundTrip: others.compactMap(\.roundTrip).lowerMedian)
    let found = Self.impairment(of: own, beside: usual, wasLossy: impairment == .lossyLinks)
    worseSince = found == nil ? nil : worseSince ?? now
    impairment = now.since(worseSince ?? now) >= Self.patience ? found : nil
    if own.syncTime != nil, !Self.isMuchLonger(own.syncTime, than: usual.syncTime) { syncToMatch = nil }
    if impairment == .slowDisk { syncToMatch = usual.syncTime }
    updateStanding(now: now)
  }

  private mutating func updateStanding(now: Instant) {
    if impairment != nil, standing == .fit {
      let doubled = now.since(recoveredAt) < Self.recovery.longest ? recoveryTime + recoveryTime : .zero
      recoveryTime = min(max(doubled, Self.recovery.shortest), Self.recovery.longest)
    }
    if impairment != nil || syncToMatch != nil { recoveredAt = now + recoveryTime }
    standing = if impairment != nil { .impaired } else if now < recoveredAt { .recovering } else { .fit }
  }

  private static func impairment(of own: Figures, beside usual: Figures, wasLossy: Bool) -> Impairment? {
    if isMuchLonger(own.syncTime, than: usual.syncTime) { return .slowDisk }
    if let losses = own.losses, let usualLosses = usual.losses {
      // TCP hides most losses, so the count of a lossy node often dips below the margin.
      let limit: UInt64 = wasLossy ? 2 &* usualLosses &+ 1 : 4 &* usualLosses &+ lossMargin
      if losses > limit { return .lossyLinks }
    }
    return isMuchLonger(own.roundTrip, than: usual.roundTrip) ? .slowLinks : nil
  }

  private static func isMuchLonger(_ time: Span?, than usual: Span?) -> Bool {
    guard let time, let usual else { return false }
    return time.nanoseconds > 3 &* usual.nanoseconds &+ timeMargin.nanoseconds
  }
}

extension Array where Element: Comparable {
  /// Of two, the better one: a leader of three needs only one other member.
  var lowerMedian: Element? { isEmpty ? nil : ordered()[(count - 1) / 2] }
}
