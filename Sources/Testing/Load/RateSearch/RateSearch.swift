/// Decides which rate to try next. It doubles until a rate is missed, halves the gap, and confirms the result.
struct RateSearch {
  enum Outcome {
    case held
    /// One stall can cause this, so the rate is tried again.
    case missed
    /// The answers fell far behind.
    case overloaded
  }

  struct Attempt: Equatable {
    var rate: Double
    var isConfirmation = false
  }

  static let rateMin = 1.0
  private static let precision = 1.04
  /// How the rate is lowered after each missed confirmation.
  private static let retreats = [0.96, 0.92, 0.8, 0.6]

  /// Nil when the search has ended.
  private(set) var next: Attempt?
  private(set) var confirmed: Double?
  private let rateMax: Double
  private var highestHeld: Double?
  private var lowestMissed: Double?
  private var isRepeat = false
  private var retreats = RateSearch.retreats[...]

  init(from first: Double, to rateMax: Double) {
    self.rateMax = rateMax
    next = Attempt(rate: min(first, rateMax))
  }

  mutating func take(_ outcome: Outcome) {
    guard let attempt = next else { fatalError("A search that has ended has no trial.") }
    isRepeat = outcome == .missed && !isRepeat && !attempt.isConfirmation
    if isRepeat { return }
    switch (attempt.isConfirmation, outcome) {
    case (true, .held): (confirmed, next) = (attempt.rate, nil)
    case (true, _):
      next = retreats.popFirst().map { Attempt(rate: Self.rounded(attempt.rate * $0), isConfirmation: true) }
    case (false, _):
      if outcome == .held { highestHeld = attempt.rate } else { lowestMissed = attempt.rate }
      next = following(attempt.rate)
    }
  }

  private func following(_ rate: Double) -> Attempt? {
    guard let held = highestHeld else {
      return rate > Self.rateMin ? Attempt(rate: max(Self.rateMin, Self.rounded(rate / 5))) : nil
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
    while rate * scale < 100 { scale *= 10 }
    return (rate * scale).rounded() / scale
  }
}
