import Archive
import Bytes
import Catalog
import Environment
import Messages
import Raft
import Replicas

/// Starts and ends archives as the catalog wants, makes their cuts, and stores cuts and manifests. Works on the leader of the
/// metadata group. Shards store their own changes and bases (``ArchiveWriter``).
final class Archiver: NodeService {
  unowned let node: Node
  private(set) var tracks: [ArchiveTrack] = []
  /// The term in which the node leads; nil while it does not.
  private(set) var term: Term?
  private var version: UInt64?
  /// Steps that follow from the catalog alone.
  private var due: [ArchiveChange] = []
  private var proposed: [(change: ArchiveChange, retryAt: Instant)] = []
  private(set) lazy var rounds: CutMaker = CutMaker(self)
  private(set) lazy var parents = ParentWatch(self)
  private(set) lazy var checkpoints = CheckpointWriter(self)
  private lazy var deletions = DeletionWriter(node)
  private var histories: [ArchiveID: SettingsHistory] = [:]
  private lazy var questions: ArchiveQuestions = ArchiveQuestions(self)
  private let firstRequest: UInt64
  var numbers: RequestNumbers
  /// Ends that are still to be stored. That of an archive which was switched off outlives its track.
  private var endings: [(track: ArchiveTrack, state: ArchivedTable.State)] = []
  private var isWriting: Bool = false
  private var retryAt: Instant = .zero
  /// When the next base may be looked for that nobody misses.
  private var lookAt = Instant.zero

  private static let commandTimeout: Span = .seconds(1)
  private static let lookInterval = Span.milliseconds(500)
  private static let endingsMax: Int = Catalog.tablesMax

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    self.firstRequest = firstRequest
    numbers = RequestNumbers(of: .archives, from: firstRequest)
  }

  let asker: RequestNumbers.Asker? = .archives

  func tick(now: Instant) {
    if rounds.sleeps(now: now), catalog?.version == version { questions.answer(now: now) } else { advance(now: now) }
  }

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    parents.answered(response, by: peer.node, now: now)
    if rounds.answered(response, by: peer.node, now: now) { advance(now: now) }
  }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    if case .feature(is AskArchiveMark) = request.operation {
      node.answer(to, node.archiveMark(seed: firstRequest) { _ in true }.answer)
      return true
    }
    guard case .feature(let question as ArchiveQuestion) = request.operation else { return false }
    questions.take(question, to: to, now: now)
    advance(now: now)
    return true
  }

  /// The region's time; nil while the clocks have not been compared.
  func timeMs(_ now: Instant) -> UInt64? { node.clocks.agreedTime(now: now)?.earliestMs }

  /// False while the clocks disagree and nothing tells which is right. A cut with a wrong date would serve other times than its
  /// own, so recovery keeps none then. Backups need no date.
  var canDateCuts: Bool { !node.maker.clock.isDisputed }

  /// The catalog, while this node leads its group.
  var catalog: Catalog? { node.replica(.metadata).flatMap { $0.isServing ? $0.catalog?.catalog : nil } }

  private func advance(now: Instant) {
    let catalog: Catalog? = catalog
    let term: Term? = catalog == nil ? nil : node.replica(.metadata)?.raft.term
    if term != self.term {
      (self.term, version, tracks, due, proposed) = (term, nil, [], [], [])
      rounds.reset()
      checkpoints = CheckpointWriter(self)
      deletions.forgetTables()
    }
    if let catalog, let atMs: UInt64 = timeMs(now) {
      if catalog.version != version { adopt(catalog, atMs: atMs) }
      if !tracks.isEmpty {
        parents.ask(now: now)
        rounds.advance(catalog, now: now, atMs: atMs)
      }
      propose(now: now)
      checkpoints.advance(catalog, atMs: atMs, now: now)
    }
    deletions.advance(now: now)
    write(now: now)
    questions.answer(now: now)
  }

  // MARK: The catalog

  private func adopt(_ catalog: Catalog, atMs: UInt64) {
    version = catalog.version
    if let map = catalog.shardMap { parents.follow(map) }
    let known: [ArchiveID: ArchiveTrack] = Dictionary(uniqueKeysWithValues: tracks.map { ($0.archive, $0) })
    let creating: [Backup] = catalog.backups.filter { $0.status == .creating }
    let tables = catalog.tables { $0.archive != nil || catalog.wantsArchive($0) }
    histories = histories.filter { known[$0.key] != nil }
    tracks = tables.compactMap { (table: Table) -> ArchiveTrack? in
      guard let state: TableArchive = table.archive else { return nil }
      let track: ArchiveTrack =
        known[state.id] ?? ArchiveTrack(table, state, parents, inherited: node.sharedCuts.cuts(of: state.id))
      histories[state.id, default: SettingsHistory()].note(from: track.table, to: table, atMs: atMs)
      track.follow(table, state, backups: creating.filter { $0.table.id == table.id })
      return track
    }
    checkpoints.follow(catalog)
    deletions.follow(catalog, atMs: atMs)
    if tracks.contains(where: { known[$0.archive] == nil }) { checkpoints.checkUsers() }
    let earlier: [ArchiveChange] = due
    due = tables.compactMap { step(for: $0, in: catalog, atMs: atMs) }.map { change in
      earlier.first { $0.table == change.table && $0.step == .start && change.step == .start } ?? change
    }
    rounds.hurry()
  }

  private func step(for table: Table, in catalog: Catalog, atMs: UInt64) -> ArchiveChange? {
    guard let state: TableArchive = table.archive, state.phase != .stopping else {
      guard node.archiveJobs.hasStore, catalog.wantsArchive(table) else { return nil }
      let id: ArchiveID = ArchiveID(node.random.next().digits(16) + node.random.next().digits(16))
      return ArchiveChange(.start, of: id, table: table.id)
    }
    guard state.phase == .running else { return nil }
    guard catalog.wantsArchive(table) else { return ArchiveChange(.stop, of: state.id, table: table.id) }
    return table.isDueToBeDropped ? ArchiveChange(.close(atMs: atMs), of: state.id, table: table.id) : nil
  }

  /// A command that was refused or lost is proposed again. Applying it twice is harmless.
  private func propose(now: Instant) {
    guard !due.isEmpty || !tracks.isEmpty else { return }
    proposed.removeAll { $0.retryAt <= now }
    let steps: [ArchiveChange] = tracks.flatMap { track in
      track.steps.map { ArchiveChange($0, of: track.archive, table: track.table.id) }
    }
    for change: ArchiveChange in due + steps where !proposed.contains(where: { $0.change == change }) {
      proposed.append((change, now + Self.commandTimeout))
      let command: CatalogCommand = .changeArchive(change)
      let request: Request = Request(
        id: RequestNumbers.unheard, shard: .metadata, operation: .catalogCommand(command.encode()))
      node.submit(request, to: .local(request.id), now: now)
      node.wantsTurn = true
    }
  }

  // MARK: The object store

  /// Begins the next object. Those that a client waits for come first.
  private func write(now: Instant) {
    for track: ArchiveTrack in tracks where !track.hasEnded && endings.count < Self.endingsMax {
      guard let state: ArchivedTable.State = track.ending, !endings.contains(where: { $0.track === track }) else {
        continue
      }
      endings.append((track, state))
    }
    guard !isWriting, retryAt <= now else { return }
    if let (track, state) = endings.first { return writeEnd(of: track, as: state) }
    for track: ArchiveTrack in tracks {
      if let manifest: Manifest = track.manifest {
        return look(for: manifest.cut.parts.map(\.base), of: track, before: manifest)
      }
    }
    let watched = tracks.filter { $0.watch.lookAt <= now && (lookAt <= now || $0.watch.suspect != nil) }
    for track in watched.sorted(by: { $0.watch.lookAt < $1.watch.lookAt }) {
      if let base: ArchiveBase = track.dueBase(now: now) { return look(for: [base], of: track, before: nil) }
    }
    // The table that is furthest behind holds back the checkpoint.
    for track in tracks.filter(\.hasGoal).sorted(by: { $0.storedThroughMs < $1.storedThroughMs }) {
      if let (list, chains) = track.cutList { return write(list, chains: chains, of: track) }
    }
  }

  /// Somebody may have emptied or exchanged the store. The manifest is stored only if its bases are there (TRAPS 44).
  private func look(for bases: [ArchiveBase], of track: ArchiveTrack, before manifest: Manifest?) {
    let number: UInt64 = track.number
    isWriting = true
    node.archiveJobs.look(for: bases, isAwaited: manifest != nil) { [unowned self] finding, now in
      isWriting = false
      if case .missing = finding { lookAt = now } else { lookAt = now + Self.lookInterval }
      guard track.number == number, tracks.contains(where: { $0 === track }) else { return advance(now: now) }
      if track.watch.take(finding, now: now) { beginAnew(track) }
      if let manifest, case .present = finding { write(manifest, of: track) }
      if manifest != nil, case .unknown = finding { retryAt = now + ArchiveJobs.retryDelay }
      advance(now: now)
    }
  }

  private func beginAnew(_ track: ArchiveTrack) {
    guard let catalog: Catalog = catalog, track.beginAnew(in: catalog) else { return }
    node.archiveJobs.counts.gaps += 1
    checkpoints.checkUsers()
    node.notice(
      nil,
      "The archive has lost a full copy of table \(track.table.id.rawValue). Was it emptied or moved? The table "
        + "is copied again, and can be restored only to times after that. Verify its earlier backups.")
    rounds.hurry()
  }

  private func write(_ list: CutList, chains: UInt64, of track: ArchiveTrack) {
    let (id, inherited): (ArchiveID, CutList?) = (track.archive, track.inheritedList(before: list))
    let lists: [CutList] = histories[id, default: SettingsHistory()].divide(inherited ?? list)
    write { archive, salt in
      for part in lists { try archive.write(part, of: id, salt: salt) }
    } then: { [unowned self] in
      histories[id]?.stored(inherited ?? list)
      if inherited == nil { track.wrote(list, chains: chains) } else { track.inherited = [] }
    }
  }

  private func writeEnd(of track: ArchiveTrack, as state: ArchivedTable.State) {
    let id: ArchiveID = track.archive
    write {
      try $0.end(id, as: state, salt: $1)
    } then: { [unowned self] in
      track.hasEnded = true
      endings.removeFirst()
    }
  }

  private func write(_ manifest: Manifest, of track: ArchiveTrack) {
    let (id, term): (String, Term) = (manifest.backup.id, term ?? 0)
    write {
      try $0.write(manifest, term: term, salt: $1)
    } then: { [unowned self] in
      // A client has deleted the backup meanwhile, and may have looked for its manifest too early.
      guard !track.wrote(manifest), let catalog: Catalog = catalog, catalog.backup(id) == nil else { return }
      node.archiveJobs.write({ archive, _ in try archive.deleteBackup(id) }, then: { _, _ in })
    }
  }

  private func write(_ work: @escaping (Archive, UInt64) throws -> Void, then stored: @escaping () -> Void) {
    isWriting = true
    node.archiveJobs.write(work) { [unowned self] (done: Void?, now: Instant) in
      isWriting = false
      if done == nil { retryAt = now + ArchiveJobs.retryDelay } else { stored() }
      advance(now: now)
    }
  }
}
