internal import Client
internal import Glibc
public import OS

extension DataFolder {
  /// ``isLocked()`` holds the lock for a moment: who finds it taken looks again.
  private static let lockTries = 5

  /// Takes the lock that only one supervisor can hold; it ends with the process. Nil where another one holds it.
  package func lock() throws(CommandError) -> Int32? {
    for attempt in 0..<Self.lockTries {
      if attempt > 0 { Pause.milliseconds(2) }
      if let descriptor = try lockOnce() { return descriptor }
    }
    return nil
  }

  /// Whether a supervisor runs here.
  package func isLocked() -> Bool {
    guard Files.exists(lockPath) else { return false }
    guard let held = try? lockOnce() else { return Files.exists(lockPath) }
    close(held)
    return false
  }

  private func lockOnce() throws(CommandError) -> Int32? { try Self.take(lockPath, LOCK_EX) }

  /// A lock on a file that was removed meanwhile would keep nobody out: then nobody has it.
  ///
  /// - Parameter kind: `LOCK_SH` or `LOCK_EX`.
  package static func take(_ path: String, _ kind: Int32) throws(CommandError) -> Int32? {
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .system("cannot write \(path)", errno) }
    let isTaken = flock(descriptor, kind | LOCK_NB) == 0
    let code = errno
    if isTaken, Files.isOpen(descriptor, at: path) { return descriptor }
    close(descriptor)
    guard isTaken || code == EWOULDBLOCK else { throw .system("cannot lock \(path)", code) }
    return nil
  }

  /// Keeps other drills away from this cluster until it is released: they would break it too, and remove each other's tables.
  /// Nil if another one holds it.
  public func lockForDrill() throws(CommandError) -> DrillLock? {
    try Self.take(drillLockPath, LOCK_EX).map { DrillLock(descriptor: $0) }
  }

  /// Keeps cleaners of temporary folders away for as long as the process lives: systemd-tmpfiles leaves alone what lies in
  /// a locked folder (tmpfiles.d(5)). Where it cannot be locked, nothing is lost but that.
  package func keepFromCleaners() {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    if descriptor >= 0 { _ = flock(descriptor, LOCK_SH | LOCK_NB) }
  }
}

/// Ends with the process, or when it is released.
public struct DrillLock: Sendable {
  fileprivate let descriptor: Int32

  public func release() { close(descriptor) }
}

/// Keeps commands apart that take several steps, so that none takes half of another one's work for what a command left
/// that was broken off. A killed command holds no lock.
package enum CommandLock {
  /// `together`: commands that add, drain or replace nodes; the metadata group decides between them. `alone`: who
  /// completes a start, or clears away what was left. `newcomer`, in addition to `together`: who makes or removes a node,
  /// so that no two commands take one node for their own.
  package enum Kind { case together, alone, newcomer }

  static let timeoutMs = 60_000
  private static let pollMs = 10
  /// Waiting is told after so long.
  private static let noteMs = 1_000

  /// Nil where others hold it.
  package static func take(_ kind: Kind, _ folder: DataFolder) throws(CommandError) -> Int32? {
    try DataFolder.take(
      kind == .newcomer ? folder.newcomerLockPath : folder.commandLockPath, kind == .together ? LOCK_SH : LOCK_EX)
  }

  /// Waits until it is free; to be released by the caller.
  package static func wait(
    _ kind: Kind, _ folder: DataFolder, _ progress: @Sendable (String) -> Void
  ) async throws(CommandError) -> Int32 {
    let start = ContinuousClock.now
    var isTold = false
    while true {
      if let held = try take(kind, folder) { return held }
      let waited = ContinuousClock.now - start
      guard waited < .milliseconds(timeoutMs) else {
        throw CommandError(
          "another gantry command has been changing the cluster in \(folder.path) for \(timeoutMs / 1_000) s; run this "
            + "one again once it has ended")
      }
      if !isTold, waited > .milliseconds(noteMs) {
        progress("waiting for another gantry command that changes this cluster")
        isTold = true
      }
      try? await TaskTimer.sleep(for: .milliseconds(pollMs))
    }
  }
}
