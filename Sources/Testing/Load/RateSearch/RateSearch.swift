/// Decides which rate to try next. It doubles until a rate is missed, halves the gap, and confirms the result.
/// A spell of stalls may have ended meanwhile, so it then tries a higher rate once more.
struct RateSearch {
  enum Outcome {
    case held
    /// Most answers were quick, and none failed. A stall of the machine looks like this at any rate.
    case slowTail
    /// A slow tail, while this machine was seen to stall.
    case disturbed
    case missed
    /// The answers fell far behind.
    case overloaded

    /// How often a rate is tried before this outcome counts.
    fileprivate var tries: Int {
      switch self {
      case .held, .overloaded: 1
      case .missed: 2
      case .slowTail: 3
      case .disturbed: 5
      }
    }

    var mayBeNoise: Bool { self == .slowTail || self == .disturbed }
  }

  struct Attempt: Equatable {
    var rate: Double
    var isConfirmation = false
  }

  static let rateMin = 1.0
  private static let precision = 1.04
  /// How the rate is lowered after each missed confirmation.
  private static let retreats = [0.96, 0.92, 0.8, 0.6]
  private static let secondLook = 1.1

  /// Nil when the search has ended.
  private(set) var next: Attempt?
  private(set) var confirmed: Double?
  private let rateMax: Double
  private var highestHeld: Double?
  /// Above the highest held rate.
  private var misses: [(rate: Double, outcome: Outcome)] = []
  private var tries = 0
  private var retreats = RateSearch.retreats[...]
  private var secondLooksLeft = 3
  private var isSecondLook = false

  init(from first: Double, to rateMax: Double) {
    self.rateMax = rateMax
    next = Attempt(rate: min(first, rateMax))
  }

  mutating func take(_ outcome: Outcome) {
    guard let attempt = next else { fatalError("A search that has ended has no trial.") }
    tries += 1
    if tries < outcome.tries - (attempt.isConfirmation ? 1 : 0) { return }
    tries = 0
    switch (attempt.isConfirmation, outcome) {
    case (true, .held): confirm(attempt.rate)
    case (true, _):
      let lower = Self.rounded(attempt.rate * (retreats.popFirst() ?? 0))
      next = lower > confirmed ?? 0 ? Attempt(rate: lower, isConfirmation: true) : nil
    case (false, _) where isSecondLook && outcome != .held: next = nil
    case (false, _):
      isSecondLook = false
      if outcome == .held { highestHeld = attempt.rate } else { misses.append((attempt.rate, outcome)) }
      misses.removeAll { $0.rate < highestHeld ?? 0 }
      next = following(attempt.rate)
    }
  }

  private mutating func confirm(_ rate: Double) {
    let higher = min(Self.rounded(rate * Self.secondLook), rateMax)
    misses.removeAll { $0.outcome.mayBeNoise }
    isSecondLook = secondLooksLeft > 0 && higher > rate && misses.allSatisfy { $0.rate > higher }
    secondLooksLeft -= 1
    (confirmed, retreats, next) = (rate, Self.retreats[...], isSecondLook ? Attempt(rate: higher) : nil)
  }

  private func following(_ rate: Double) -> Attempt? {
    // A slow tail bounds the search only if the next two doublings are missed too.
    if (1...2).contains(misses.count), misses.allSatisfy({ $0.outcome.mayBeNoise && $0.rate < rateMax }) {
      return Attempt(rate: min(rate * 2, rateMax))
    }
    let lowestMissed = misses.map(\.rate).min()
    guard let held = highestHeld else {
      let lowest = lowestMissed ?? rate
      return lowest > Self.rateMin ? Attempt(rate: max(Self.rateMin, Self.rounded(lowest / 5))) : nil
    }
    guard let missed = lowestMissed else {
      return Attempt(rate: min(held * 2, rateMax), isConfirmation: held >= rateMax)
    }
    if missed <= held * Self.precision { return Attempt(rate: held, isConfirmation: true) }
    return Attempt(rate: Self.rounded((held * missed).squareRoot()))
  }

  /// To three digits or more.
  private static func rounded(_ rate: Double) -> Double {
    var scale = 1.0
    while rate > 0, rate * scale < 100 { scale *= 10 }
    return (rate * scale).rounded() / scale
  }
}
