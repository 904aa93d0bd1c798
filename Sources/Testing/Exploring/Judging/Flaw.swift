internal import CallAnalysis

/// What a judge holds against a run.
struct Flaw {
  /// What is wrong with the program, where more is known than the failed call. All cases with one cause are one finding.
  enum Cause {
    case lockWithoutEnd(Lock)
    /// It holds the lease.
    case formerHolder(Measure.Family)
    /// It holds the operation after which the command gives up.
    case unusableData(lastCall: String)
    case brokenLink(Measure)
    case unreadChildShard
    case errorForStoredWork
    case leftover
  }

  var kind: FindingKind
  /// False if a correct application can do the same.
  var isProven: Bool
  /// Whole sentences, without item values.
  var detail: String
  var deviations: [Deviation]
  /// The item whose history shows it, if the deviations do not tell.
  var item: ItemName?
  /// The call to a mock whose effect is wrong.
  var mocked: Attempt?
  /// What differs outside the tables. It holds item values, so a report shows it only on request.
  var values: [ComparedValue] = []
  var cause: Cause?

  init(
    _ kind: FindingKind, isProven: Bool = true, _ detail: String, _ deviations: [Deviation] = [],
    on item: ItemName? = nil
  ) {
    self.kind = kind
    self.isProven = isProven
    self.detail = detail
    self.deviations = deviations
    self.item = item
  }
}

extension [Flaw] {
  /// The first that is proven, or else the first.
  var mostTelling: Flaw? { first(where: \.isProven) ?? first }
}

/// The order of findings in a report.
enum FindingSeverity: Comparable {
  case destroyedData, lostData, wrongData, blockedWork, wrongAnswer
}

extension FindingKind {
  var severity: FindingSeverity {
    switch self {
    case .dataDestroyed, .missingObject: .destroyedData
    case _ where isLoss: .lostData
    case .halfDone, .wrongResult, .unprocessedDropped, .pageNotContinued, .expiredItemUsed, .checkFailed: .wrongData
    case .neverEnded: .blockedWork
    default: .wrongAnswer
    }
  }
}
