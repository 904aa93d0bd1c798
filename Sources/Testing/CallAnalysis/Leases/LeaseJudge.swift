internal import ReportKit

/// Finds the writes of former holders, two holders at once, and times without progress. Pure.
package struct LeaseJudge {
  /// A write to another item than a lease, for an instance's lane. The raw values are in reports.
  package enum WriteResult: String, Sendable, CaseIterable {
    case done, failed, refused
    /// It succeeded after its sender had lost the lease, and a finding names it.
    case stale
  }

  private struct Offence {
    var write: InstanceAccess
    var term: LeaseTerm
    var reason: String
    var doubt: String?
  }

  /// Who makes one kind of write.
  private struct ShapeUse {
    /// If fewer are made without a lease, the lease may still be meant to protect them.
    private static let strayShareMax = 0.1

    let isMostlyLeased: Bool
    let hasOneWriter: Bool

    init(_ writes: [LeasedWork.Write]) {
      isMostlyLeased = Double(writes.count(where: \.claims.isEmpty)) <= Double(writes.count) * Self.strayShareMax
      hasOneWriter = Set(writes.map(\.entry.actor)).count == 1
    }
  }

  private let history: LeaseHistory
  /// By their places in the history's work.
  private var offences: [Int: Offence] = [:]
  private let writesByItem: [Int: [LeasedWork.Write]]
  private let shapes: [Int: ShapeUse]

  package init(_ history: LeaseHistory) {
    self.history = history
    writesByItem = Dictionary(grouping: history.work.writes.filter(\.entry.hasWritten), by: \.entry.item)
    shapes = Dictionary(grouping: history.work.writes, by: \.entry.shape).mapValues(ShapeUse.init)
    for (place, write) in history.work.writes.enumerated() { offences[place] = offence(write) }
  }

  package var writes: [(instance: Int, seconds: Double, result: WriteResult)] {
    history.work.writes.enumerated().map { place, write in
      let isStale = offences[place].map { $0.doubt == nil } ?? false
      let result: WriteResult =
        switch write.entry.ending {
        case .done: isStale ? .stale : .done
        case .refused: .refused
        case .deferred, .unknown: .failed
        }
      return (write.entry.actor.instance, write.entry.from, result)
    }
  }

  /// Doubts included.
  package var findings: [ApplicationFinding] {
    let stale = offences.sorted { $0.key < $1.key }.map(\.value)
    // All that a former holder does has one cause. Its first proven write stands for the rest.
    let ofTerms = stale.groups { digestOf($0.term.actor, $0.term.take.from, $0.write.table) }.map { all in
      let proven = all.filter { $0.doubt == nil }
      return finding(proven.isEmpty ? all : proven)
    }
    let all = ofTerms + history.terms.compactMap(overwrite)
    let isExplained = all.contains { $0.kind == .twoHolders }
    return FindingList(all + (isExplained ? [] : history.terms.compactMap(earlyTakeover))).all
  }

  package func stall(longerThan limitSeconds: Double, until end: Double) -> ApplicationFinding? {
    let long = history.stalls(until: end).filter { $0.upperBound - $0.lowerBound > limitSeconds }
    guard let first = long.first, let last = long.last,
      let write = history.progress.first(where: { $0.to == first.lowerBound })
    else { return nil }
    let holder = history.terms.last { !$0.isUnsure && $0.take.to < first.upperBound && $0.end >= first.upperBound }
    let cause = holder.map { "; the lease in \($0.take.table) still belonged to instance \($0.actor.instance)" } ?? ""
    return ApplicationFinding(
      kind: .noProgress, operation: write.operation, table: write.table, count: long.count,
      fromSeconds: first.lowerBound, toSeconds: last.upperBound,
      detail: "no instance made such a write for \(Decimals.fixed(first.upperBound - first.lowerBound, 1)) s\(cause)")
  }

  private func offence(_ write: LeasedWork.Write) -> Offence? {
    let entry = write.entry
    let claims = write.claims.map { history.terms[$0] }
    guard entry.hasWritten, let term = claims.last, claims.allSatisfy({ $0.isLost(at: entry.from) }),
      !term.wasOverwritten, let use = shapes[entry.shape], write.isProtected || use.isMostlyLeased
    else { return nil }
    let newer = newerWrite(than: entry, after: term)
    // A fence refuses the write only once the new holder has left its token.
    if entry.isConditional, newer == nil { return nil }
    let reason = entry.isConditional ? "its condition let it overwrite the new holder's write" : "it had no fence"
    var offence = Offence(write: entry, term: term, reason: reason)
    if !write.isProtected {
      guard newer != nil else { return nil }
      offence.doubt = "a few such writes are made without the lease too"
    } else if let newer, !newer.names.isDisjoint(with: entry.access.pinned.keys) {
      offence.doubt = "it tested a version, so it may have built on that write"
    } else if use.hasOneWriter {
      offence.doubt = "no other holder made such a write, so it may not need the lease"
    }
    return offence
  }

  /// The last write to the same item that a later holder had surely made before.
  private func newerWrite(than entry: InstanceAccess, after term: LeaseTerm) -> InstanceAccess? {
    writesByItem[entry.item]?.last { other in
      other.entry.actor != entry.actor && other.entry.to < entry.from
        && other.claims.contains { history.terms[$0].take.to > term.take.to }
    }?.entry
  }

  private func finding(_ all: [Offence]) -> ApplicationFinding {
    let first = all[0]
    let term = first.term
    let cause =
      term.wasCutShort
      ? "an instance took the lease in \(term.take.table) before it had expired, and its holder went on writing"
      : "the write succeeded after another instance had taken the lease in \(term.take.table)"
    var steps = handover(term) + [step(first.write, "written by the former holder", isMarked: true)]
    if let newer = newerWrite(than: first.write, after: term) { steps.insert(step(newer, "written"), at: 2) }
    var finding = finding(
      term.wasCutShort ? .twoHolders : .formerHolderWrote, first.write, steps, "\(cause); \(first.reason)",
      doubt: first.doubt)
    finding.count = all.count
    finding.fromSeconds = term.end
    finding.toSeconds = all[all.count - 1].write.to
    return finding
  }

  /// A former holder has renewed or released a lease that was another's, and that other had not given it up.
  private func overwrite(_ term: LeaseTerm) -> ApplicationFinding? {
    guard term.wasOverwritten, let write = term.displacedBy, isActive(term, at: write.to) else { return nil }
    let isRelease = write.releases(term.take)
    let verb = isRelease ? "released" : "renewed"
    return finding(
      isRelease ? .formerHolderWrote : .twoHolders, write,
      [step(term.take, "lease taken"), step(write, "lease \(verb) by the former holder", isMarked: true)],
      "a former holder \(verb) the lease without a condition, although another instance held it", doubt: nil)
  }

  private func earlyTakeover(_ term: LeaseTerm) -> ApplicationFinding? {
    guard term.wasCutShort, !term.wasOverwritten, let write = term.displacedBy, isActive(term, at: write.to) else {
      return nil
    }
    return finding(
      .twoHolders, write, handover(term), "an instance took the lease before it had expired",
      doubt: "no write of its holder did harm, but the drill sees no work outside DynamoDB")
  }

  private func isActive(_ term: LeaseTerm, at seconds: Double) -> Bool {
    seconds < min(term.claimEnd, history.log.end(of: term.actor))
  }

  private func handover(_ term: LeaseTerm) -> [ItemDiagram.Step] {
    let own = step(term.last, term.last.from == term.take.from ? "lease taken" : "lease renewed")
    return [own] + [term.displacedBy].compactMap { $0 }.map { step($0, "lease taken over") }
  }

  private func step(_ entry: InstanceAccess, _ effect: String, isMarked: Bool = false) -> ItemDiagram.Step {
    ItemDiagram.Step(
      actor: "instance \(entry.actor.instance)", call: "\(entry.operation) \(entry.table)", result: "",
      version: "\(Decimals.fixed(entry.to, 1)) s: \(effect)", isMarked: isMarked)
  }

  private func finding(
    _ kind: FindingKind, _ write: InstanceAccess, _ steps: [ItemDiagram.Step], _ detail: String, doubt: String?
  ) -> ApplicationFinding {
    var finding = ApplicationFinding(
      kind: kind, operation: write.operation, table: write.table, count: 1, fromSeconds: write.from,
      toSeconds: write.to, detail: detail + (doubt.map { "; \($0)" } ?? ""),
      keys: write.access.use.key.map { [$0] } ?? [])
    finding.isDoubtful = doubt != nil
    finding.history = ItemDiagram(steps)
    return finding
  }
}
