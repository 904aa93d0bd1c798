internal import Environment
internal import Items
internal import OS
internal import ReportKit

/// A test that a worker of the pytest plugin runs in forks. deploy/python/README.md describes the orders.
actor ExploredTest: ExploredProgram {
  private let lane: Lane
  private let worker: WorkerSocket
  /// The process that has set this case up. All starts are forks of it.
  private var prepared: WorkerSocket?
  private var failedAssertion: String?

  init(_ lane: Lane, socket: String) {
    self.lane = lane
    worker = WorkerSocket(path: socket)
  }

  func prepare(for failures: FailureCase) async throws {
    await end()
    failedAssertion = nil
    try await lane.reset()
    guard !lane.plan.startsOnce else { return }
    let (answer, _) = try await worker.ask(order("prepare", lane.variables()), timeout: lane.plan.firstTimeout)
    guard let path = answer["socket"]?.text else {
      throw CommandError("the test's set-up failed:\n\(PrintableText.of(answer["output"]?.text ?? ""))")
    }
    prepared = WorkerSocket(path: path)
  }

  func run(_ start: WorkStart) async throws -> CommandResult {
    let began = ContinuousClock.now
    let request = order("run", start.variables, process: start.process)
    let (answer, isLate) = try await (prepared ?? worker).ask(request, timeout: start.timeout)
    failedAssertion = answer["assertion"]?.text
    var end = isLate ? CommandEnd.timedOut : CommandEnd.stopped
    if let status = answer["status"]?.integer { end = .exited(Int32(clamping: status)) }
    let output = PrintableText.of(answer["output"]?.text ?? "")
    return CommandResult(end: end, output: output, seconds: began.duration(to: .now) / .seconds(1))
  }

  /// A test's assertions describe exactly one start.
  func check() async -> CommandResult? {
    guard lane.plan.startsOnce else { return nil }
    return CommandResult(end: .exited(failedAssertion == nil ? 0 : 1), output: PrintableText.of(failedAssertion ?? ""))
  }

  /// Tears the fixtures down while their tables still exist.
  func end() async {
    guard let socket = prepared else { return }
    prepared = nil
    _ = try? await socket.ask(order("end", [:]), timeout: lane.plan.firstTimeout)
  }

  private func order(_ kind: String, _ variables: [String: String], process: Int = 0) -> JSONValue {
    let own = variables.filter { $0.key.hasPrefix("GANTRY_") || ["AWS_ENDPOINT_URL", "FAKETIME"].contains($0.key) }
    let members = own.map { JSONValue.Member(name: Array($0.key.utf8), value: .string(Array($0.value.utf8))) }
    return .members(["kind": .text(kind), "variables": .object(members), "process": .integer(process)])
  }
}
