internal import ArgumentParser
internal import Drills
internal import Exploring

/// The options of `explore` that only the pytest plugin gives.
struct WorkerOptions: ParsableArguments {
  @Option(help: .private) var worker: String?
  @Flag(help: .private) var once = false
  /// Explores nothing, but writes libfaketime to this file and prints the variables that load it.
  @Option(help: .private) var clock: String?

  func validate() throws {
    guard let clock else { return }
    throw CleanExit.message(try ShiftedClock.copy(to: clock).map { "\($0.key)=\($0.value)" }.joined(separator: "\n"))
  }

  func apply(to plan: inout ExplorePlan) {
    plan.worker = worker
    plan.startsOnce = once
  }
}
