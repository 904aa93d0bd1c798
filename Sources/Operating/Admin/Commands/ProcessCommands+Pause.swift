internal import Client
internal import Glibc
public import OS
internal import Supervisor
internal import Topology

extension ProcessCommands {
  static let pauseTimeoutMs = 5_000

  /// SIGSTOP: every thread of the process stands still, its sockets stay open. Returns when all of them do.
  public func pause() throws(CommandError) -> Report {
    let process = try process()
    guard let identity = living(process) else {
      throw CommandError(
        "\(name) is down, so it cannot be paused; start it with: \(folder.command("start \(name)"))")
    }
    if identity.isPaused { return Report("\(name) was paused already", process, .paused) }
    try send(.pause, SIGSTOP, process)
    try wait(for: identity, toBePaused: true)
    return Report("\(name) (process \(identity.pid)) is paused", process, .paused)
  }

  /// SIGCONT, and what changed about its links meanwhile.
  public func resume() async throws(CommandError) -> Report {
    let process = try process()
    guard let identity = living(process) else {
      throw CommandError("\(name) is down, so it cannot resume; start it with: \(folder.command("start \(name)"))")
    }
    let wasPaused = identity.isPaused
    // Also where it seems to run: a pause may be under way.
    try send(.resume, SIGCONT, process)
    try wait(for: identity, toBePaused: false)
    _ = try await HTTPClient.during { (http) async throws(CommandError) in
      try await FaultDelivery(folder: folder, http: http).settle()
    }
    return Report(
      wasPaused ? "\(name) (process \(identity.pid)) has resumed" : "\(name) was not paused", process, .up)
  }

  private func wait(for identity: ProcessIdentity, toBePaused isPaused: Bool) throws(CommandError) {
    let deadline = ContinuousClock.now + .milliseconds(Self.pauseTimeoutMs)
    while identity.isPaused != isPaused {
      guard identity.isAlive else { throw CommandError("\(name) ended; see: \(folder.command("logs \(name)"))") }
      guard ContinuousClock.now < deadline else {
        throw CommandError("\(name) (process \(identity.pid)) cannot be signalled; check which user owns it")
      }
      Pause.milliseconds(1)
    }
  }
}
