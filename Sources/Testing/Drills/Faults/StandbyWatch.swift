internal import Admin
internal import OS
internal import PostgreSQL
internal import Sink
internal import Synchronization
internal import Topology

/// Cuts a standby off and promotes it, and knows what it lacked then: a standby that has everything shows nothing.
final class StandbyWatch: Sendable {
  private static let pollMs = 50

  private struct State {
    var watching: Task<Void, Never>?
    /// Changes of the mirror that the primary has confirmed, as it told last.
    var confirmed = 0
    var lacking: Int?
  }

  private let state = Mutex(State())

  /// How many confirmed changes the standby lacked when it was promoted; nil where none was.
  var lacking: Int? { state.withLock { $0.lacking } }

  /// From here on the primary is asked again and again what it has confirmed, until it is dead.
  func detach(_ name: String, in folder: DataFolder) async throws {
    let standby = try StandbyCommands(folder, name)
    let primary = try PostgresTarget(standby.primaryURL)
    try await OnCancel.finish { try standby.detach() }
    let watching = Task { await watch(primary) }
    state.withLock { $0.watching = watching }
  }

  private func watch(_ primary: PostgresTarget) async {
    while !Task.isCancelled {
      guard let count = try? await MirroredChanges.count(primary) else { return }
      state.withLock { $0.confirmed = count }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
  }

  /// - Throws: where the standby lacks nothing: the drill would show nothing.
  func promote(_ name: String, in folder: DataFolder) async throws {
    let standby = try StandbyCommands(folder, name)
    let watching = state.withLock { $0.watching }
    watching?.cancel()
    await watching?.value
    let there = try await MirroredChanges.count(try PostgresTarget(standby.url))
    let lacking = state.withLock { $0.confirmed } - there
    guard lacking > 0 else {
      throw DrillError("\(name) lacks nothing that its primary had confirmed, so the drill would prove nothing")
    }
    state.withLock { $0.lacking = lacking }
    try await OnCancel.finish { try standby.promote() }
  }
}
