import Bytes
import Environment
import Raft

/// Blocking work of a node that is under way on threads.
struct RunningJobs {
  private struct Running {
    /// The group whose store the work uses.
    var group: GroupID?
    var ended: (_ error: (any Error)?, _ now: Instant) -> Void
  }

  private var running: NumberMap<Running> = NumberMap()
  private var next: UInt64 = 1

  /// - Parameter ended: called on the node's loop with what `work` threw.
  mutating func start(
    on lane: Job.Lane, storeOf group: GroupID?, _ work: @escaping () throws -> Void,
    then ended: @escaping ((any Error)?, Instant) -> Void
  ) -> Job {
    defer { next += 1 }
    running[next] = Running(group: group, ended: ended)
    return Job(id: next, lane: lane, work: work)
  }

  /// Returns what is to be done with the job's outcome.
  mutating func take(_ id: UInt64) -> (_ error: (any Error)?, _ now: Instant) -> Void {
    guard let job = running.removeValue(forKey: id) else { fatalError("A job ended that was not under way.") }
    return job.ended
  }

  func useStore(of group: GroupID) -> Bool { running.values.contains { $0.group == group } }
}
