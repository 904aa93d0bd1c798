internal import ReportKit
internal import TableKit

/// What a search has seen.
struct RateEvidence {
  var limits: [Assertion]
  var threads = 1
  var designs: [TableDesign] = []
  var trials: [RateTrial] = []
  /// How busy the machine's processors were before the first trial, of 1.
  var machineShareAtRest: Double?
}

/// The result of a search, and what limits it.
struct RateFinding: Equatable {
  enum Limit: String {
    case service, generator, noise, maximum, unknown
  }

  private static let restlessShare = 0.3
  /// Near the limit, trials differ by chance. A miss that lies further below a held rate is noise.
  private static let contradiction = 0.85

  /// Nil if none was confirmed.
  private(set) var rate: Double?
  let trials: [RateTrial]
  private(set) var limit = Limit.unknown
  private(set) var bottleneck: Bottleneck?
  /// Of the slowest operations, at the rate that was missed.
  private(set) var cause: TailCause?
  /// The first limit of latency, for the chart.
  private(set) var charted: Assertion?
  /// For people.
  private(set) var sentences: [String] = []

  init(interrupted trials: [RateTrial]) {
    self.trials = trials
    sentences = ["The search was interrupted."]
  }

  init(rate: Double?, _ evidence: RateEvidence) {
    (self.rate, trials) = (rate, evidence.trials)
    charted = evidence.limits.first { $0.metric.unit == .time }
    // Without a result, the first trial has the most operations to show the cause.
    let above = trials.filter { !$0.isHeld && $0.rate > rate ?? 0 }
    if let missed = rate == nil ? above.first : above.min(by: { $0.rate < $1.rate }) {
      explain(missed, evidence)
    } else {
      (limit, sentences) = (.maximum, ["The search ended at --rate-max. The service may take more."])
    }
    if let share = evidence.machineShareAtRest, share > Self.restlessShare {
      sentences.append("This machine is noisy: its processors were \(Decimals.percent(share)) busy before the load.")
    }
  }

  private mutating func explain(_ missed: RateTrial, _ evidence: RateEvidence) {
    let highest = trials.filter(\.isHeld).map(\.rate).max() ?? 0
    let strays = trials.filter { !$0.isHeld && $0.rate < highest * Self.contradiction && $0.report.total.errors == 0 }
    let hasStrayConfirmation = strays.contains(where: \.attempt.isConfirmation)
    // A service that keeps the processors busy causes the stalls itself.
    let isDisturbed = missed.outcome == .disturbed && missed.machineShare ?? 0 <= LoadLimits.busyShare
    let isNearHardLimit = trials.contains {
      !$0.isHeld && !$0.outcome.mayBeNoise && $0.rate > highest && $0.rate * Self.contradiction < rate ?? 0
    }
    if let (limit, sentence) = Self.ownLimit(in: missed, evidence) {
      (self.limit, sentences) = (limit, [sentence])
    } else if !isNearHardLimit, isDisturbed || (!strays.isEmpty && missed.outcome.mayBeNoise) || hasStrayConfirmation {
      (limit, sentences) = (
        .noise, ["Noise is the limit. Repeat the search on a quiet machine, or with a longer --duration."]
      )
    } else {
      (limit, bottleneck) = (.service, Bottleneck(missed, evidence))
      sentences = bottleneck?.sentences ?? []
      addCause(of: missed)
    }
    if let stray = strays.map(\.rate).min() {
      let (low, high) = (Decimals.shortest(stray, 2), Decimals.shortest(highest, 2))
      sentences.append("The machine or the service has stalls: \(low) a second was missed, although \(high) held.")
    }
    if limit != .generator, let share = missed.machineShare, share > LoadLimits.busyShare {
      sentences.append(
        "This machine's processors were \(Decimals.percent(share)) busy. A service on it competes with the generator.")
    }
  }

  private mutating func addCause(of missed: RateTrial) {
    let slowMs = min(charted?.limit ?? .infinity, PatternTail.slowMs)
    guard let tail = missed.report.tail, let sentence = tail.sentence(slowMs: slowMs) else { return }
    let main = tail.main(slowMs: slowMs)
    cause = main?.finding.cause
    // The refusals know the key better than the samples do.
    if let main, main.pattern.keys[main.finding.cause] != nil { sentences = Array(sentences.prefix(1)) }
    // These slow down whatever pattern uses them, so no pattern is to blame.
    let isOfHardware = [.disk, .followers, .network, .leader].contains(cause)
    sentences = isOfHardware ? ["The service is the limit.", sentence] : sentences + [sentence]
  }

  /// Nil unless the trial was missed on this side of the connections.
  private static func ownLimit(in trial: RateTrial, _ evidence: RateEvidence) -> (Limit, String)? {
    let total = trial.report.total
    let share = trial.report.cpuMicrosecondsPerOperation * total.perSecond / 1e6 / Double(evidence.threads)
    if share > LoadLimits.busyShare {
      return (
        .generator, "The generator is the limit: its threads were \(Decimals.percent(share)) busy. Add --threads."
      )
    }
    guard !trial.missed.isEmpty || total.errors == 0, holdsOnceSent(trial) else { return nil }
    let clients = trial.report.settings.clientsMax ?? trial.report.settings.clients
    if trial.rate * total.serviceTime.meanMs / 1_000 > Double(clients) * LoadLimits.busyShare {
      return (.generator, "The generator is the limit: all its \(clients) connections were busy. Raise --clients-max.")
    }
    guard total.latency.p99Ms > total.serviceTime.p99Ms * 1.5 else { return nil }
    return (
      .noise, "This machine is the limit: the service answered in time, but the generator sent its requests late."
    )
  }

  private static func holdsOnceSent(_ trial: RateTrial) -> Bool {
    func sent(_ operation: OperationReport) -> OperationReport {
      var operation = operation
      (operation.latency, operation.unsent) = (operation.serviceTime, 0)
      if operation.serviceTime.maxMs < trial.report.settings.answerWithinMs { operation.answeredWell = nil }
      return operation
    }
    var report = trial.report
    (report.operations, report.total) = (report.operations.map(sent), sent(report.total))
    return trial.missed.allSatisfy { (try? $0.result(in: report))?.isHeld == true }
  }
}
