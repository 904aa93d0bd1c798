import Bytes
import Catalog
import Environment
import Messages
import Replicas

/// Runs the ``Archiver``'s rounds, one at a time: one each second, and more while somebody waits (TRAPS 42).
///
/// Each leader notes the end of its log and holds back writes. When all do, they are told to go on. So there was an instant
/// at which all were pausing: every write that was acknowledged before it is in the cut, and none that was sent after it.
final class CutMaker {
  private unowned let archiver: Archiver
  private var round: CutRound?
  private var routes: ShardRoutes = ShardRoutes()
  private var scheduledAt: Instant = .zero
  private var endedAt: Instant = .zero
  /// The wait between rounds that somebody waits for. It doubles while they bring nothing new.
  private var delay: Span = .zero
  private var voidsInARow: UInt64 = 0
  /// This second's cut is still to be made.
  private var retriesLeft: Int = 0
  private var glance: Glance?
  private var glanceAt = Instant.zero
  /// The last round found nothing to do, and no work has come since.
  private var isIdle = false
  /// What the nodes said before the last probe.
  private var marks: [ArchiveMark]?

  /// A round begins so long before the second is full, because restores mostly name full seconds.
  private static let leadMs: UInt64 = 50
  private static let answerTimeout: Span = .seconds(1)
  private static let delays: ClosedRange<Span> = Span.milliseconds(5)...Span.seconds(1)
  /// A silent node delays the probe after each glance.
  private static let glanceRetryDelay = Span.seconds(10)
  /// How long leaders pause at most. It grows with the time that the probe took, and after void cuts.
  private static let patiencesMs: ClosedRange<UInt64> = 20...500

  init(_ archiver: Archiver) { self.archiver = archiver }

  private var node: Node { archiver.node }

  /// Leaders that still pause go on by themselves.
  func reset() { (round, glance, isIdle, marks) = (nil, nil, false, nil) }

  /// There is new work, so the next round need not wait.
  func hurry() { (delay, isIdle, marks) = (.zero, false, nil) }

  /// Whether nothing is due before the next second.
  func sleeps(now: Instant) -> Bool { isIdle && marks != nil && glance == nil && now < scheduledAt }

  /// True if the answer completes a stage.
  func answered(_ response: Response, by peer: NodeID, now: Instant) -> Bool {
    glance?.take(response)
    if let glance { return glance.isOver(now: now) }
    guard let place: Int = round?.take(response), let round: CutRound = round else { return false }
    if !round.routes[place].isRelay {
      _ = node.requests.learn(response.answer, of: round.shards[place], by: peer, now: now)
    }
    return round.isComplete
  }

  func advance(_ catalog: Catalog, now: Instant, atMs: UInt64) {
    if let glance {
      if glance.isOver(now: now) { glanced(glance, catalog, now: now, atMs: atMs) }
      return
    }
    if let round: CutRound = round {
      guard round.isComplete || round.deadline <= now else { return }
      self.round = nil
      switch round.stage {
      case .probing: probed(round, now: now, atMs: atMs)
      case .pausing: paused(round, now: now, atMs: atMs)
      case .ending: ended(round, now: now)
      }
      if self.round == nil { rest(now: now) }
      return
    }
    if scheduledAt <= now {
      scheduledAt = now + .milliseconds(1_000 - (atMs + Self.leadMs) % 1_000)
      (retriesLeft, delay) = (3, .zero)
      if beginGlance(catalog, now: now, atMs: atMs) { return }
    } else {
      guard endedAt + delay <= now, retriesLeft > 0 || archiver.tracks.contains(where: \.isHurried) else { return }
    }
    probe(catalog, now: now, atMs: atMs)
  }

  private func beginGlance(_ catalog: Catalog, now: Instant, atMs: UInt64) -> Bool {
    let nodes = catalog.members?.members.map(\.node) ?? node.configuration.founders
    guard isIdle, glanceAt <= now else { return false }
    glance = Glance(at: nodes, by: archiver, now: now, atMs: atMs)
    return true
  }

  private func glanced(_ glance: Glance, _ catalog: Catalog, now: Instant, atMs: UInt64) {
    let before = exchange(&marks, with: glance.marks)
    self.glance = nil
    if marks == nil { glanceAt = now + Self.glanceRetryDelay }
    guard marks != nil, marks == before, areTracksIdle(now: now) else { return probe(catalog, now: now, atMs: atMs) }
    for track in archiver.tracks { track.extendLastCut(toMs: glance.startedAtMs) }
    retriesLeft = 0
    rest(now: now)
  }

  private func areTracksIdle(now: Instant) -> Bool {
    archiver.parents.isIdle && archiver.tracks.allSatisfy { $0.isIdle(node.configuration.archiving, now: now) }
  }

  private func rest(now: Instant) {
    endedAt = now
    delay = min(max(delay + delay, Self.delays.lowerBound), Self.delays.upperBound)
    for track: ArchiveTrack in archiver.tracks {
      let wasHurried: Bool = track.isHurried
      track.setGoal(node.configuration.archiving, now: now)
      if track.isHurried, !wasHurried { hurry() }
    }
  }

  private func probe(_ catalog: Catalog, now: Instant, atMs: UInt64) {
    isIdle = false
    let shards = shards(in: catalog, now: now)
    let found: [ShardRoute] = shards.compactMap { routes.route(to: $0, from: node, now: now) }
    let round: CutRound = CutRound(shards: shards, routes: found, isScheduled: retriesLeft > 0, now: now, atMs: atMs)
    // New children have leaders in a moment. A second without a cut would be a hole.
    if catalog.members?.splitsUnderWay.isEmpty != false { retriesLeft = max(0, retriesLeft - 1) }
    guard found.count == shards.count else { return rest(now: now) }
    node.archiveJobs.counts.probes += 1
    let wanted = archiver.tracks.map { (order: $0.order, through: $0.wantedThrough) }
    let probes: [ProbeArchives?] = shards.map { shard in
      ProbeArchives(orders: wanted.map { ($0.order, $0.through[shard] ?? 0) })
    }
    self.round = ask(.probing, probes, in: round, for: Self.answerTimeout, now: now)
  }

  private func shards(in catalog: Catalog, now: Instant) -> [ShardID] {
    let all = catalog.shardMap?.shards.map(\.id) ?? []
    #if GANTRY_PLANTS
      if Plants.planted == .cutLacksAChild {
        return all.filter { catalog.shardMap?.parent(of: $0) == nil || node.requests.leader(of: $0, now: now) != nil }
      }
    #endif
    return all
  }

  private func probed(_ probe: CutRound, now: Instant, atMs: UInt64) {
    guard let reports: ShardReports = probe.reports else {
      for (shard, answer) in zip(probe.shards, probe.answers) where answer.flatMap({ ArchiveReport($0) }) == nil {
        routes.failed(shard)
      }
      return
    }
    for track: ArchiveTrack in archiver.tracks { track.probed(reports, atMs: probe.startedAtMs) }
    let tracks: [ArchiveTrack] = archiver.tracks.filter {
      $0.needsCut(node.configuration.archiving, canDate: archiver.canDateCuts, now: now)
    }
    guard probe.isScheduled ? !tracks.isEmpty : tracks.contains(where: \.demandsCut) else {
      (retriesLeft, isIdle) = (0, areTracksIdle(now: now))
      return
    }
    var round: CutRound = probe
    round.tables = tracks.map { ($0.table.id, $0.backupsWithoutCut) }
    let tookMs: UInt64 = now.since(probe.startedAt).nanoseconds / 1_000_000
    let patienceMs: UInt64 = min(
      max(Self.patiencesMs.lowerBound, 3 * tookMs) << min(voidsInARow, 3), Self.patiencesMs.upperBound)
    // A transaction may span tables, so every table with recovery takes part.
    let paused: Set<TableID> = Set(round.tables.map(\.id) + archiver.tracks.filter(\.hasRecovery).map(\.table.id))
    let begin: BeginCut = BeginCut(tables: paused.ordered(), patienceMs: patienceMs)
    self.round = ask(
      .pausing, [BeginCut?](repeating: begin, count: round.shards.count), in: round, for: .milliseconds(patienceMs),
      now: now)
  }

  /// Those that pause are told to go on, also if others do not.
  private func paused(_ pause: CutRound, now: Instant, atMs: UInt64) {
    let ends: [EndCut?] = pause.answers.map { $0.flatMap { EndCut($0) } }
    var round: CutRound = ask(.ending, ends, in: pause, for: Self.answerTimeout, now: now)
    guard ends.allSatisfy({ $0 != nil }) else { return void(pause) }
    (round.cutAtMs, round.isDated) = (atMs, archiver.canDateCuts)
    self.round = round
  }

  private func ended(_ round: CutRound, now: Instant) {
    guard let reports: ShardReports = round.reports else { return void(round) }
    (voidsInARow, retriesLeft) = (0, 0)
    node.archiveJobs.counts.cuts += 1
    let backups: [TableID: [String]] = Dictionary(uniqueKeysWithValues: round.tables.map { ($0.id, $0.backups) })
    let tracks: [ArchiveTrack] = archiver.tracks.filter { backups[$0.table.id] != nil || $0.hasChanged(by: reports) }
    // All count from one time, so that tables which are restored to one time fit together.
    let fromMs: UInt64 = tracks.compactMap { $0.earliestMs(by: reports, atMs: round.cutAtMs) }.max() ?? round.cutAtMs
    for track: ArchiveTrack in tracks {
      let waiting: [String] = backups[track.table.id] ?? []
      track.take(reports, for: waiting, fromMs: round.isDated ? fromMs : nil, atMs: round.cutAtMs, now: now)
      guard round.isDated, let cut: TakenCut = track.pendingCut(fromMs: fromMs) else { continue }
      node.sharedCuts.share(cut, of: track.archive, storedMs: track.storedMs, now: now)
    }
    hurry()
  }

  private func void(_ round: CutRound) {
    Probes.hit(.cutIsVoid)
    if !round.metAClosedShard { voidsInARow += 1 }
    node.archiveJobs.counts.voidCuts += 1
    // Each attempt holds back writes, so a cut that keeps failing is tried only once a second.
    if voidsInARow > 1 { retriesLeft = 0 }
    if voidsInARow > 4 { delay = Self.delays.upperBound }
  }

  /// Answers of this node come at the end of a turn, so none can arrive before the round is kept.
  private func ask<Question: FeatureRequest>(
    _ stage: CutRound.Stage, _ requests: [Question?], in round: CutRound, for time: Span,
    now: Instant
  ) -> CutRound {
    var round: CutRound = round
    round.begin(stage, requests: requests.map { _ in archiver.numbers.take() }, until: now + time)
    for (position, request) in requests.enumerated() {
      guard let request else { continue }
      let asked: Request = Request(
        id: round.requests[position], shard: round.shards[position], operation: .feature(request))
      round.routes[position].send(asked, from: node, now: now)
    }
    node.wantsTurn = true
    return round
  }
}
