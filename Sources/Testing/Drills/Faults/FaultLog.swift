internal import Admin
internal import Load
internal import OS
internal import ReportKit
internal import Synchronization

/// What a drill has done to its cluster: for its report, for its verdict, and for undoing it.
final class FaultLog: Sendable {
  private struct State {
    var faults: [FaultEvidence] = []
    /// Places of those that their own steps end.
    var ending: Set<Int> = []
    var damage = Damage()
    /// Steps that are being carried out: what a look shows meanwhile may be their doing.
    var changes = 0
    /// How many steps have ended.
    var changesDone: Int = 0
    /// Processes that a step has struck, until they are seen to run again.
    var struck: Set<String> = []
    /// What happened in between to processes that no step struck, by their names.
    var interruptions: [String: String] = [:]

    mutating func endOthers(
      than place: Int, by action: any ClusterAction, _ seen: ClusterObservation, at seconds: Double
    ) {
      for other in faults.indices where other != place && !ending.contains(other) {
        let fault = faults[other]
        guard fault.action.isLasting, fault.band.gap == nil, fault.band.toSeconds == nil, !(fault.action is ScanTable),
          fault.action.absence(in: seen) != nil
        else { continue }
        faults[other].band.toSeconds = seconds
        faults[other].endedBy = action.text
      }
    }
  }

  private let state = Mutex(State())

  /// By their beginnings.
  var faults: [FaultEvidence] {
    state.withLock { $0.faults }
      .sorted { ($0.band.fromSeconds, $0.band.text) < ($1.band.fromSeconds, $1.band.text) }
  }

  // MARK: Evidence

  /// Notes a fault that the report shows. Returns its place for what comes of it.
  func show(_ action: any DrillFault, from seconds: Double, late: Double = 0) -> Int {
    state.withLock { state in
      state.faults.append(
        FaultEvidence(action: action, band: FaultBand(text: action.text, fromSeconds: seconds), lateSeconds: late))
      return state.faults.count - 1
    }
  }

  /// Adds to what is known of a fault.
  func note(_ place: Int, _ change: @Sendable (inout FaultEvidence) -> Void) {
    state.withLock { change(&$0.faults[place]) }
  }

  /// After it was done: whether the cluster was seen to be broken so, and which earlier faults are over because of it.
  func prove(_ place: Int, _ before: ClusterObservation, _ after: ClusterObservation, at seconds: Double) {
    state.withLock { state in
      let action = state.faults[place].action
      state.struck.formUnion(action.struckProcesses)
      state.faults[place].band.gap = action.gap(from: before, to: after)
      state.faults[place].inForceSeconds = seconds
      state.endOthers(than: place, by: action, after, at: seconds)
    }
  }

  /// After its end was carried out by `action`: earlier faults may be over because of that too.
  func proveEnd(_ place: Int, by action: any ClusterAction, _ after: ClusterObservation, at seconds: Double) {
    state.withLock { $0.endOthers(than: place, by: action, after, at: seconds) }
  }

  /// Carries out a step of which looks in between must not judge.
  func change(_ body: () async throws -> Void) async rethrows {
    state.withLock { $0.changes += 1 }
    defer {
      state.withLock { state in
        state.changes -= 1
        state.changesDone += 1
      }
    }
    try await body()
  }

  private static let lookInterval: Duration = .milliseconds(250)

  /// Looks at the cluster until the task is cancelled: somebody else may mend what a step has broken, or break what none has.
  func keepWatching(_ cluster: DrilledCluster, since start: ContinuousClock.Instant) async {
    while !Task.isCancelled {
      watch(try? cluster.look(), at: Clocks.seconds(ContinuousClock.now - start))
      await lookForSymptoms { try? await cluster.view() }
      try? await TaskTimer.sleep(for: Self.lookInterval)
    }
  }

  /// A look between the steps: whether what they have broken is still broken, and everything else runs.
  /// A look that overlaps a step is ignored.
  func watch(_ look: @autoclosure () -> ClusterObservation?, at seconds: Double) {
    let changesBefore: Int = state.withLock { $0.changesDone }
    guard let seen = look() else { return }
    state.withLock { state in
      guard state.changes == 0, state.changesDone == changesBefore else { return }
      let time = "at \(Decimals.fixed(seconds, 1)) s"
      for place in state.faults.indices where !state.ending.contains(place) {
        let fault = state.faults[place]
        guard fault.action.isLasting, !(fault.action is ScanTable), fault.band.gap == nil, fault.band.toSeconds == nil,
          let absence = fault.action.absence(in: seen)
        else { continue }
        state.faults[place].band.gap = "it was interrupted \(time): \(absence)"
      }
      state.struck = state.struck.filter { seen.cluster.isDown($0) || seen.cluster.isPaused($0) }
      for name in seen.cluster.names where !state.struck.contains(name) && state.interruptions[name] == nil {
        if seen.cluster.isDown(name) {
          state.interruptions[name] = "\(name) was down \(time), but no step caused that"
        }
        if seen.cluster.isPaused(name) {
          state.interruptions[name] = "\(name) was paused \(time), but no step caused that"
        }
      }
    }
  }

  /// Notes which faults a node has run into. A fault must be noticeable both before and after the nodes are asked.
  ///
  /// - Parameter afterLoad: it is too late for lasting faults, which the load had to feel.
  func lookForSymptoms(afterLoad: Bool = false, _ ask: () async -> ClusterView?) async {
    let open = state.withLock { $0.faults }.enumerated().filter {
      $0.element.unnoticed != nil && !(afterLoad && $0.element.action.isLasting)
    }
    guard !open.isEmpty, let view = await ask() else { return }
    for (place, _) in open {
      note(place) { if $0.unnoticed?.isNoticed(in: view) == true { $0.isNoticed = true } }
    }
  }

  /// Before its own step ends it: whether it has lasted until now.
  func beginEnd(_ place: Int, _ seen: ClusterObservation) {
    state.withLock { state in
      state.ending.insert(place)
      let fault = state.faults[place]
      guard fault.band.gap == nil else { return }
      if let other = fault.endedBy, let end = fault.band.toSeconds {
        state.faults[place].band.gap = "'\(other)' ended it at \(Decimals.fixed(end, 1)) s, before its time"
      } else if let absence = fault.action.absence(in: seen) {
        state.faults[place].band.gap = "it was over before its time: \(absence)"
      }
    }
  }

  /// It is over; what has ended it before counts.
  func end(_ place: Int, at seconds: Double) {
    state.withLock { state in
      if state.faults[place].band.toSeconds == nil { state.faults[place].band.toSeconds = seconds }
    }
  }

  /// What happened to processes without a step that did it, from the beginning of the load to its end.
  func surprises(from before: ClusterObservation, to after: ClusterObservation) -> [String] {
    let (faults, interruptions) = state.withLock { ($0.faults, $0.interruptions) }
    let struck = Set(faults.flatMap(\.action.struckProcesses))
    let stopped = faults.filter { $0.action is any OutageFault && $0.band.toSeconds == nil }.flatMap(
      \.action.struckProcesses)
    return before.cluster.names.compactMap { name in
      guard after.cluster.has(name), !stopped.contains(name) else { return nil }
      if after.cluster.isDown(name) { return "\(name) was down at the end, but no step caused that" }
      if after.cluster.isPaused(name) { return "\(name) was paused at the end, but no step caused that" }
      if let interruption = interruptions[name] { return interruption }
      guard !struck.contains(name), after.cluster.start(of: name) != before.cluster.start(of: name) else { return nil }
      return "\(name) restarted, but no step caused that"
    }
  }

  /// When the load is over: whether what no step has ended lasts still.
  func close(_ seen: ClusterObservation) {
    for place in state.withLock({ $0.faults.indices }) {
      let isOpen = state.withLock { $0.faults[place].action.isLasting && $0.faults[place].band.toSeconds == nil }
      if isOpen { beginEnd(place, seen) }
    }
  }

  // MARK: Damage

  /// Carries something out and remembers what it leaves broken, also where it fails in the middle.
  ///
  /// - Parameter isIdle: the cluster is left alone, for a self-test.
  func perform(_ action: any ClusterAction, in cluster: DrilledCluster, isIdle: Bool = false) async throws {
    state.withLock { action.noteStart(in: &$0.damage) }
    try Task.checkCancellation()
    if !isIdle { try await action.apply(to: cluster) }
    state.withLock { action.noteEnd(in: &$0.damage) }
  }

  /// Undoes the faults. Unless the drill is cancelled, it then waits until the cluster is healthy for whatever comes next.
  func repair(_ cluster: DrilledCluster, _ notes: @escaping @Sendable (String) -> Void) async {
    let hadFaults = !faults.isEmpty
    guard await undo(in: cluster, notes), hadFaults, !Task.isCancelled else { return }
    do { try await cluster.waitUnlessBroken("after the faults") } catch { if !Task.isCancelled { notes("\(error)") } }
  }

  /// Ends every fault that has not ended, whatever becomes of the others, and tells what stays.
  ///
  /// - Returns: whether all of them ended.
  @discardableResult
  func undo(in cluster: DrilledCluster, _ notes: @escaping @Sendable (String) -> Void) async -> Bool {
    var isUndone: Bool = true
    for repair in state.withLock({ $0.damage.repairs }) {
      do {
        guard let action = repair.remainder(in: try cluster.look().cluster) else { continue }
        try await OnCancel.finish { try await self.perform(action, in: cluster) }
        notes("undone: \(action.text)")
      } catch {
        isUndone = false
        notes("cannot be undone: \(repair.text): \(error)")
      }
    }
    await cluster.members.finish(in: cluster.folder, notes)
    let lasting = state.withLock { state in
      defer { state.damage = Damage() }
      return state.damage.lasting
    }
    for line in lasting { notes(line) }
    return isUndone
  }
}
