internal import Admin

/// What a look at the cluster shows of a fault. The command that breaks something is not asked whether it did: its word
/// proves nothing.
struct FaultSight: Sendable {
  var cluster: ClusterCondition
  /// By the readers of the fault `scan`, so far.
  var pagesScanned = 0
  /// ``ClusterSecret/mark(in:)``.
  var secrets: [ClusterSecret: Int] = [:]
  /// The one whose loss was seen.
  var disaster: Disaster?
}

extension DrilledCluster {
  func look() throws -> FaultSight {
    var sight: FaultSight = FaultSight(cluster: try ClusterCondition(of: folder), pagesScanned: readers.finding.pages)
    for secret in ClusterSecret.allCases { sight.secrets[secret] = secret.mark(in: folder) }
    sight.disaster = restore.struck
    return sight
  }
}

extension FaultWork {
  /// Mends what another step has broken, or breaks nothing at all.
  var isRepair: Bool {
    switch self {
    case .start, .resume, .heal, .wholeDisk, .clock(_, offsetMs: 0), .scan(readers: 0), .endErrors: true
    default: false
    }
  }

  /// Processes that it starts, ends or stops; whatever else they do meanwhile is its doing.
  var struckProcesses: [String] {
    switch self {
    case .kill(let names), .stop(let names), .start(let names), .restart(let names), .pause(let names),
      .resume(let names), .corrupt(let names, _), .wipe(let names), .add(let names), .drain(let names),
      .replace(let names), .detach(let names), .promote(let names), .disaster(_, let names):
      names
    default: []
    }
  }

  /// The system itself tells whether it lasts.
  var stopsProcesses: Bool {
    switch self {
    case .kill, .stop, .pause: true
    default: false
    }
  }

  var isScan: Bool { if case .scan = self { true } else { false } }

  /// Lasts until something ends it; false: it is over when it is done.
  var isLasting: Bool { !isRepair && end != nil }

  /// What speaks against its having happened between two looks; nil: it has.
  func gap(from before: FaultSight, to after: FaultSight) -> String? {
    switch self {
    case .restart(let names), .corrupt(let names, _), .wipe(let names):
      let same = names.first { after.cluster.start(of: $0) == before.cluster.start(of: $0) }
      return same.map { "\($0) did not restart" }
    case .add(let names):
      if let old: String = names.first(where: before.cluster.has) { return "the cluster had \(old) already" }
      return names.first { !after.cluster.has($0) }.map { "\($0) was not added" }
    case .drain(let names), .replace(let names):
      return names.first { !before.cluster.has($0) || after.cluster.has($0) }.map { "\($0) was not removed" }
    case .detach(let names):
      return names.first { !before.cluster.isFollowing($0) || after.cluster.isFollowing($0) }.map {
        "\($0) was not cut off"
      }
    case .promote(let names):
      return names.first { !before.cluster.isStandby($0) || after.cluster.isStandby($0) }.map {
        "\($0) did not take its primary's place"
      }
    case .disaster(let disaster, let names):
      return after.disaster == disaster ? FaultWork.wipe(names).gap(from: before, to: after) : "nothing was lost"
    case .rotate(let secret, _): return before.secrets[secret] == after.secrets[secret] ? "nothing was replaced" : nil
    // Its first page takes a while: the end shows whether there were any.
    case .scan: return nil
    // Its proof is the number of calls that it has changed at its end.
    case .errors: return nil
    default:
      guard isLasting else { return nil }
      return absence(in: before) == nil ? "the fault was already in effect" : absence(in: after)
    }
  }

  /// What speaks against its lasting at the moment; nil: it does.
  func absence(in sight: FaultSight) -> String? {
    let cluster = sight.cluster
    func first(_ names: [String], _ what: String, where isWhole: (String) -> Bool) -> String? {
      names.isEmpty ? "it affects no process" : names.first(where: isWhole).map { "\($0) \(what)" }
    }
    func link(_ ways: [(from: String, to: String)], _ what: String, _ isBroken: (String, String) -> Bool) -> String? {
      ways.isEmpty
        ? "it concerns no link"
        : ways.first { !isBroken($0.from, $0.to) }.map { "what \($0.from) sends to \($0.to) \(what)" }
    }
    switch self {
    case .kill(let names), .stop(let names): return first(names, "runs") { !cluster.isDown($0) }
    case .pause(let names): return first(names, "is not paused") { !cluster.isPaused($0) }
    case .partition(let groups): return link(Self.ways(groups), "arrives", cluster.isCut)
    case .isolate(let from, let to):
      return link(Self.ways(from: from, to: to), "arrives", cluster.isCut)
    case .delay(let groups, let ms, let jitterMs):
      return link(Self.ways(groups), "does not have the requested delay") {
        cluster.isDelayed(from: $0, to: $1, ms: ms, jitterMs: jitterMs)
      }
    case .loss(let groups, let percent):
      return link(Self.ways(groups), "is not dropped at the requested rate") {
        cluster.isLossy(from: $0, to: $1, percent: percent)
      }
    case .clock(let names, let offsetMs):
      return first(names, "has a different clock offset") { offsetMs == 0 || cluster.clockOffsetMs(of: $0) != offsetMs }
    case .fullDisk(let names): return first(names, "has room on its disk") { !cluster.isDiskFull(of: $0) }
    case .slowDisk(let names, let ms):
      return first(names, "does not have the requested disk delay") { ms == 0 || cluster.syncDelayMs(of: $0) != ms }
    case .scan: return sight.pagesScanned > 0 ? nil : "no page was scanned"
    case .start, .restart, .resume, .corrupt, .wipe, .add, .drain, .replace, .heal, .wholeDisk, .detach, .promote,
      .errors, .endErrors, .rotate, .disaster:
      return nil
    }
  }

  /// Each link between two of the groups, both ways.
  static func ways(_ groups: [[String]]) -> [(from: String, to: String)] {
    var found: [(from: String, to: String)] = []
    for group in groups {
      for other in groups where other != group { found += ways(from: group, to: other) }
    }
    return found
  }

  static func ways(from senders: [String], to receivers: [String]) -> [(from: String, to: String)] {
    var found: [(from: String, to: String)] = []
    for sender in senders {
      for receiver in receivers { found.append((from: sender, to: receiver)) }
    }
    return found
  }

  /// Whether it strikes something that is in use.
  func isFelt(by use: LoadUse) -> Bool {
    switch self {
    case .kill(let names), .stop(let names), .start(let names), .restart(let names), .pause(let names),
      .resume(let names), .corrupt(let names, _), .wipe(let names), .drain(let names), .replace(let names),
      .clock(let names, _), .fullDisk(let names), .slowDisk(let names, _), .wholeDisk(let names), .detach(let names),
      .promote(let names):
      return names.contains(where: use.uses)
    case .partition(let groups), .delay(let groups, _, _), .loss(let groups, _):
      return Self.ways(groups).contains(where: use.usesLink)
    case .isolate(let from, let to): return Self.ways(from: from, to: to).contains(where: use.usesLink)
    case .add, .heal, .scan, .errors, .endErrors, .rotate, .disaster: return true
    }
  }
}
