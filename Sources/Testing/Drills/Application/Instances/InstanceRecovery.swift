internal import CallAnalysis
internal import OS

/// Waits after the last step until the instances work again.
struct InstanceRecovery {
  enum Outcome: Equatable {
    case recovered
    /// The limit on a time without progress has passed. Runs that wait for a lease may never end.
    case stalled
    /// It was struck and runs again, but has made no call.
    case silent(instance: Int)
  }

  private static let silenceSecondsMax = 30.0

  let course: ApplicationCourse
  let aim: InstanceAim
  let origin: ContinuousClock.Instant

  private var seconds: Double { Clocks.seconds(.now - origin) }

  /// - Parameters:
  ///   - start: when the last step ended.
  ///   - calmEnd: it looks at least until then, because later calls can show that a renewal was no progress.
  ///   - isOver: the command has ended.
  func wait(from start: Double, atLeastUntil calmEnd: ContinuousClock.Instant, isOver: () -> Bool) async throws
    -> Outcome
  {
    let struck = course.faults.faults.compactMap { ($0.action as? InstanceFault)?.instance }
    var silent: [Int: Int] = [:]
    for number in struck where !course.instances[number - 1].running.isDown {
      silent[number] = await course.endpoint.activity(of: number).calls
    }
    while !isOver() {
      for (number, calls) in silent where await course.endpoint.activity(of: number).calls > calls {
        silent[number] = nil
      }
      let history = await aim.leases
      let limit = course.drill.application.stallLimitSeconds(history)
      if let limit, !history.hasGap, let last = history.lastProgressSeconds, !history.hasProgress(sentAfter: start) {
        if seconds - last > limit { return .stalled }
      } else if let number = silent.keys.min() {
        if seconds - start > Self.silenceSecondsMax { return .silent(instance: number) }
      } else if .now >= calmEnd {
        break
      }
      try await TaskTimer.sleep(for: InstanceAim.leaseLookInterval)
    }
    return .recovered
  }
}
