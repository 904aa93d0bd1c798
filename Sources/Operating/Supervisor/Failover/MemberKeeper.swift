internal import Glibc
internal import OS
internal import Topology

/// The process that stands for one member of a ``FailoverGroup``. It runs Patroni or etcd, and the member's relays.
///
/// Patroni detaches PostgreSQL from itself. The keeper adopts it, so that a kill or a pause reaches both.
package struct MemberKeeper {
  /// Less than the time after which the keeper itself is killed.
  private static let graceMs = Termination.stopTimeoutMs - 2_000
  /// Other variables of the user could override the settings.
  private static let inheritedNames = ["PATH", "LD_LIBRARY_PATH", "PYTHONPATH", "HOME", "TZ", "ETCD_UNSUPPORTED_ARCH"]

  private let group: FailoverGroup
  private let folder: DataFolder
  private let name: String

  package init(config: String) throws {
    group = try FailoverGroup.load(config)
    let parts = try Files.resolved(config).split(separator: "/").dropLast()
    folder = try DataFolder(existing: "/" + parts.dropLast().joined(separator: "/"))
    name = String(parts.last ?? "")
  }

  private var server: PostgresServer { PostgresServer(folder, name, isUnderPatroni: true) }

  /// Returns after a signal, and throws if the program ends by itself.
  package func run() throws {
    Signals.block(for: .service)
    try CommandKeeper.adoptOrphans()
    Self.killRemains(of: name, in: folder)
    let child = try start()
    defer { killDescendants() }
    var status: Int32 = 0
    let signal = Signals.wait(until: {
      while case let ended = waitpid(-1, &status, WNOHANG), ended > 0 {
        if ended == child { return true }
      }
      return false
    })
    guard let signal else { throw CommandError("\(name): its program \(Termination.describe(status))") }
    stop(child, handsOver: signal == SIGTERM)
  }

  /// A keeper that was killed alone leaves its programs running.
  static func killRemains(of name: String, in folder: DataFolder) {
    for orphan in Orphans.find(in: folder) where orphan.name == name {
      ProcessTree.deliver(SIGKILL, to: orphan.identity.pid)
      _ = Termination.waitUntilDead([orphan.identity], timeoutMs: Termination.killTimeoutMs)
    }
  }

  private func start() throws -> Int32 {
    guard chdir(folder.folder(of: name)) == 0 else {
      throw CommandError.system("cannot enter the folder of \(name)", errno)
    }
    let (program, relays) = try prepare()
    let cuts = RecordedCuts(of: name, in: folder)
    for relay in relays { try relay.start(obeying: cuts) }
    let variables = Program.ownVariables.filter { Self.inheritedNames.contains($0.key) }
    return try program.spawn(output: .descriptor(2), inheriting: variables)
  }

  private func prepare() throws -> (Program, [LinkRelay]) {
    if let member = group.etcd.first(where: { $0.name == name }) {
      let setup = EtcdSetup(group: group, member: member, folder: folder)
      return try (setup.program(), setup.relays())
    }
    guard let member = group.servers.first(where: { $0.name == name }) else {
      throw CommandError("the settings in the folder \(name) have no member of that name")
    }
    try server.vacate()
    let setup = PatroniSetup(group: group, member: member, server: server)
    return try (setup.program(), setup.relays())
  }

  /// - Parameter handsOver: false if the whole cluster stops. Both programs would wait for a successor in vain.
  private func stop(_ child: Int32, handsOver: Bool) {
    ProcessTree.deliver(handsOver ? SIGTERM : SIGKILL, to: child)
    if !handsOver { for other in ProcessIdentity.children(of: getpid()) { ProcessTree.deliver(SIGINT, to: other) } }
    collectChildren(withinMs: Self.graceMs)
  }

  private func killDescendants() {
    for pid in ProcessTree.freeze(below: getpid()) { kill(pid, SIGKILL) }
    collectChildren(withinMs: Termination.killTimeoutMs)
  }

  private func collectChildren(withinMs timeoutMs: Int) {
    let deadline = ContinuousClock.now + .milliseconds(timeoutMs)
    while waitpid(-1, nil, WNOHANG) >= 0, .now < deadline { Pause.milliseconds(5) }
  }
}
