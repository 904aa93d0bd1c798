internal import ArgumentParser
internal import Environment
internal import Exploring
internal import Load

/// How `gantry explore` spends its time, and where it listens.
struct RunningOptions: ParsableArguments {
  private static let jobsMax = 64

  @Option(help: ArgumentHelp("Begin no case after this time. (default: try every single failure)", valueName: "time"))
  var budget: String?
  @Flag(help: "Try each failure at every call of a loop too.")
  var requireAll = false
  @Option(help: ArgumentHelp("Run so many cases side by side. They must share no file or port.", valueName: "number"))
  var jobs = 1
  @Option(
    help: ArgumentHelp(
      "The time that passes before blocked work starts once more. (default: 20m with libfaketime, else 3s)",
      valueName: "time"))
  var lease: String?
  @OptionGroup var endpoint: EndpointPortOption

  func validate() throws {
    guard (1...Self.jobsMax).contains(jobs) else { throw ValidationError("--jobs takes 1 to \(Self.jobsMax).") }
    guard jobs == 1 || endpoint.port == nil else {
      throw ValidationError("Only one case at a time can use --port; leave out --jobs.")
    }
  }

  func apply(to plan: inout ExplorePlan) throws {
    plan.requiresAll = requireAll
    plan.jobs = jobs
    plan.port = endpoint.port
    if let port = endpoint.port { plan.replayOptions += ["--port", "\(port)"] }
    if let budget { plan.budget = try span(budget, of: "--budget") }
    if let lease {
      plan.lease = LeaseTime(try span(lease, of: "--lease"))
      plan.replayOptions += ["--lease", lease]
    }
  }

  private func span(_ text: String, of option: String) throws -> Span {
    guard let span = Span(text: text) else { throw ValidationError("\(option) takes a time such as 90s or 5m.") }
    return span
  }
}
