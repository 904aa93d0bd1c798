public import OS
internal import Supervisor
public import Topology

/// What is broken in a running cluster at one moment: by the record of its faults, and by what the system says of its
/// processes. No process is asked, so it takes no time and works whoever is down.
public struct ClusterCondition: Sendable, Equatable {
  struct Process: Sendable, Equatable {
    var state: ProcessState
    /// Nil while it is down.
    var identity: ProcessIdentity?
    /// The cluster is healthy without it.
    var isOptional: Bool = false
  }

  var processes: [String: Process]
  var faults = ClusterFaults()
  /// Each with whether it gets what its primary commits.
  var standbys: [String: Bool] = [:]

  public init(of folder: DataFolder) throws(CommandError) {
    let description = try ClusterDescription.ofRunning(folder)
    processes = [:]
    for process in description.processes {
      let state = process.state(in: folder)
      processes[process.name] = Process(
        state: state, identity: state == .down ? nil : process.identity, isOptional: process.role.isOptional)
      guard process.role == .postgres else { continue }
      let server = PostgresServer(folder, process.name)
      if server.isStandby { standbys[process.name] = server.isReceiving }
    }
    faults = description.faults
  }

  init(processes: [String: Process], faults: ClusterFaults = ClusterFaults()) {
    self.processes = processes
    self.faults = faults
  }

  // MARK: Processes

  /// Of all processes, up or down.
  public var names: [String] { processes.keys.sorted() }

  /// Whether the cluster has such a process, be it up or down.
  public func has(_ name: String) -> Bool { processes[name] != nil }

  /// Whether it is down, or there is none.
  public func isDown(_ name: String) -> Bool { processes[name]?.state ?? .down == .down }

  public func isPaused(_ name: String) -> Bool { processes[name]?.state == .paused }

  /// Whether a process that the cluster needs is down or paused.
  package var hasOutage: Bool { processes.contains { !$1.isOptional && (isDown($0) || isPaused($0)) } }

  /// Names one start of a process: another one after each further start, nil while it is down.
  public func start(of name: String) -> String? {
    processes[name]?.identity.map { "\($0.pid)/\($0.startTime)" }
  }

  // MARK: Standbys of PostgreSQL

  /// Whether it would take writes only after another server's death.
  public func isStandby(_ name: String) -> Bool { standbys[name] != nil }

  /// Whether a standby gets what its primary commits.
  public func isFollowing(_ name: String) -> Bool { standbys[name] == true }

  // MARK: Links, clocks and disks

  /// Whether nothing that one process sends reaches the other.
  public func isCut(from: String, to: String) -> Bool {
    faults.cuts(of: from).contains { $0.peer == to && $0.sending }
  }

  /// Whether connections between two processes are ended and refused.
  public func isRejected(from: String, to: String) -> Bool { faults.isRejected(from, to) }

  /// What commands do to the messages on this way. Nil if they do nothing.
  package func impairment(from: String, to: String) -> LinkImpairment.Way? {
    faults.impairments.sending(from: from).first { $0.peer == to }
  }

  /// Whether a command made messages on this way slower by exactly that much.
  public func isDelayed(from: String, to: String, ms: Int, jitterMs: Int) -> Bool {
    let delay: LinkImpairment.Delay = LinkImpairment.Delay(ms: ms, jitterMs: jitterMs)
    return ms + jitterMs > 0 && impairment(from: from, to: to)?.delay == delay
  }

  /// Whether a command lets exactly that share of the messages on this way get lost.
  public func isLossy(from: String, to: String, percent: Double) -> Bool {
    let perMillion: Int = Int((percent * 10_000).rounded())
    return perMillion > 0 && impairment(from: from, to: to)?.lossPerMillion == perMillion
  }

  public var areLinksWhole: Bool { faults.areLinksWhole }

  /// By how much a wall clock is off.
  public func clockOffsetMs(of name: String) -> Int { faults.clocks.first { $0.name == name }?.offsetMs ?? 0 }

  /// Nil if nothing is wrong with it.
  package func disk(of name: String) -> DiskImpairment? { faults.disks.first { $0.name == name } }

  /// What commands have broken, for people; empty where that is nothing.
  public var faultText: String { faults.text }
}
