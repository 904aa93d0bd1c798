internal import Client
internal import Glibc
package import OS
internal import Topology

/// A promotion replaces the data of the old primary with a copy, and a start runs a server on that data. The two may come
/// from different processes, so a lock keeps them apart. The caller releases it.
extension PostgresServer {
  private static let lockTimeoutMs: Int = 120_000
  private static let lockPollMs: Int = 20

  /// Nil if another command holds the lock.
  package func lockData() throws(CommandError) -> Int32? {
    try DataFolder.take("\(folder.folder(of: name))/data.lock", LOCK_EX)
  }

  /// Waits for the lock. Nil for a server without a partner: nobody replaces its data.
  package func awaitDataLock() async throws(CommandError) -> Int32? {
    guard partner != nil else { return nil }
    let deadline: ContinuousClock.Instant = .now + .milliseconds(Self.lockTimeoutMs)
    while .now < deadline {
      if let held: Int32 = try lockData() { return held }
      try? await TaskTimer.sleep(for: .milliseconds(Self.lockPollMs))
    }
    throw CommandError("another command is still copying or starting \(name); try again when it has ended")
  }
}
