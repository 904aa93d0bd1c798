internal import OS

/// What a process of the cluster does; raw values are in reports.
package enum ProcessState: String, Sendable {
  case up, down
  /// Stopped by a signal: it lives, holds its sockets and does nothing.
  case paused

  /// The command that makes a process run again which is not up.
  package var remedy: String { self == .paused ? "resume" : "start" }
}

extension DescribedProcess {
  /// Asks the system.
  package func state(in folder: DataFolder) -> ProcessState {
    guard let identity, Orphans.isOurs(identity, name, folder) else { return .down }
    return identity.isPaused ? .paused : .up
  }
}
