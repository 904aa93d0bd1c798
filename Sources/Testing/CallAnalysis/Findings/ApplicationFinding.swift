/// One mistake in one operation on one table, however often it was made.
public struct ApplicationFinding: Sendable, Equatable {
  public var kind: FindingKind
  public var operation: String
  public var table: String
  public var count: Int
  public var fromSeconds: Double
  public var toSeconds: Double
  public var detail: String
  /// Some of the partition keys, if the user asked for them.
  public var keys: [String] = []
  /// The names of the attributes that may be wrong. Empty for whole items.
  package var attributes: [String] = []
  /// Of one of the items.
  package var history: ItemDiagram?
  /// The kinds of other findings with the same cause. This one stands for them.
  package var joinedKinds: [FindingKind] = []
  /// Why the user has accepted it.
  var reason: String?
  var repeatedBy: CallRepeater?
  /// A correct application can send the same calls.
  var isDoubtful: Bool = false

  public init(
    kind: FindingKind, operation: String, table: String, count: Int, fromSeconds: Double, toSeconds: Double,
    detail: String, keys: [String] = []
  ) {
    (self.kind, self.operation, self.table, self.count) = (kind, operation, table, count)
    (self.fromSeconds, self.toSeconds, self.detail, self.keys) = (fromSeconds, toSeconds, detail, keys)
  }

  init(
    _ kind: FindingKind, _ call: RecordedCall, on use: ItemUse? = nil, by repeater: CallRepeater? = nil,
    isDoubtful: Bool = false, _ detail: String
  ) {
    let use: ItemUse? = use ?? call.uses.first
    self.init(
      kind: kind, operation: call.operation, table: use?.table.name ?? "", count: 1, fromSeconds: call.fromSeconds,
      toSeconds: call.toSeconds, detail: detail, keys: use?.key.map { [$0] } ?? [])
    (repeatedBy, self.isDoubtful) = (repeater, isDoubtful)
  }

  /// Whether the other finding only shows the same mistake from another side.
  func explains(_ other: ApplicationFinding) -> Bool {
    guard table == other.table, !isDoubtful || other.isDoubtful else { return false }
    switch (kind, other.kind) {
    case (.appliedTwice, .repeatedWrite):
      return operation == other.operation && (attributes.isEmpty || Set(other.attributes).isSubset(of: attributes))
    case (.formerHolderWrote, .lostUpdate), (.twoHolders, .lostUpdate):
      // The write that builds on the wrong value may follow a moment later.
      return fromSeconds <= other.fromSeconds && other.toSeconds <= toSeconds + 1
    default: return false
    }
  }

  package func concernsOnly(_ names: some Collection<String>) -> Bool {
    !attributes.isEmpty && attributes.allSatisfy(names.contains)
  }
}

/// Who sent a call again. The raw values are in reports.
enum CallRepeater: String, Sendable {
  case sdk, application
  /// The client does not mark its attempts.
  case unknown

  init(_ call: RecordedCall, after earlier: RecordedCall) {
    self = call.isAttempt(after: earlier) ? .sdk : call.invocation == nil ? .unknown : .application
  }

  var subject: String {
    switch self {
    case .sdk: "the SDK"
    case .application: "the application"
    case .unknown: "the application or its SDK"
    }
  }
}

/// Joins findings that differ only in time, count and keys.
struct FindingList {
  private var findings: [[String]: ApplicationFinding] = [:]
  private var counts: [[String]: Int] = [:]
  private(set) var isCut: Bool = false
  private(set) var gaps: [JudgingGap] = []

  /// Those that can make data wrong come first.
  var all: [ApplicationFinding] {
    let sorted: [ApplicationFinding] = findings.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
    return FindingKind.allCases.flatMap { kind in sorted.filter { $0.kind == kind } }
  }

  init(_ findings: [ApplicationFinding] = []) {
    for finding in findings { add(finding) }
  }

  mutating func add(_ other: FindingList) {
    for finding in other.all { add(finding) }
    isCut = isCut || other.isCut
    add(gaps: Set(other.gaps))
  }

  mutating func add(gaps new: Set<JudgingGap>) {
    let all = new.union(gaps).sorted { $0.place < $1.place }
    gaps = JudgingGap.Reason.allCases.flatMap { reason in
      all.filter { $0.reason == reason }.prefix(ApplicationLimits.findingsPerKindMax)
    }
  }

  private mutating func add(_ new: ApplicationFinding) {
    let group: [String] = [new.kind.rawValue, String(new.isDoubtful)]
    let name: [String] = group + [new.table, new.operation, new.detail]
    if var known = findings[name] {
      known.count += new.count
      known.fromSeconds = min(known.fromSeconds, new.fromSeconds)
      known.toSeconds = max(known.toSeconds, new.toSeconds)
      known.keys = Array(Set(known.keys + new.keys).sorted().prefix(ApplicationLimits.keysPerFindingMax))
      // One that concerns whole items must not be accepted for a single attribute.
      let isWhole = known.attributes.isEmpty || new.attributes.isEmpty
      known.attributes = isWhole ? [] : Set(known.attributes + new.attributes).sorted()
      if known.attributes.count > ApplicationLimits.namesPerItemMax { known.attributes = [] }
      findings[name] = known
    } else if counts[group, default: 0] < ApplicationLimits.findingsPerKindMax {
      counts[group, default: 0] += 1
      findings[name] = new
    } else {
      isCut = true
    }
  }
}
