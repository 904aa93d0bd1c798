internal import CallAnalysis
internal import Client
internal import Drills
internal import OS
internal import Synchronization

/// A cluster with its endpoints and its clock. It runs one case at a time, and `--jobs` is the number of lanes.
final class Lane: Sendable {
  private struct State {
    var endpoints: [ApplicationEndpoint] = []
    var current: CaseRun?
    var clockShift = 0.0
    var shellSeconds = 0.0
    var isShellRunning = false
    /// Why Gantry could not answer a call of the last line for the shell.
    var trouble: CommandError?
    var callCounts = (begun: 0, ended: 0)
  }

  let plan: ExplorePlan
  /// From 0.
  let number: Int
  let tables: ExploredTables
  let mocks: MockedCalls
  private let state = Mutex(State())

  init(_ plan: ExplorePlan, number: Int, _ tables: ExploredTables, _ mocks: MockedCalls) {
    self.plan = plan
    self.number = number
    self.tables = tables
    self.mocks = mocks
  }

  /// The case that gets the calls.
  var current: CaseRun? {
    get { state.withLock { $0.current } }
    set { state.withLock { $0.current = newValue } }
  }

  /// By how many seconds the clock of a process that starts now is ahead.
  var clockShift: Double {
    get { state.withLock { $0.clockShift } }
    set { state.withLock { $0.clockShift = newValue } }
  }

  /// The time that all lines for the shell have taken.
  var shellSeconds: Double { state.withLock { $0.shellSeconds } }

  /// Calls to mocks count too.
  var callCounts: CallPause.Counts { state.withLock { $0.callCounts } }

  func program() throws -> any ExploredProgram {
    if let socket = plan.worker { return ExploredTest(self, socket: socket) }
    if let service = plan.service { return ExploredService(self, service) }
    if plan.isTrigger { return ExploredTrigger(self) }
    return ExploredCommand(self)
  }

  func open() async throws {
    let coordinator = ProxiedCoordinator(name: "", region: tables.cluster.region, endpoint: tables.cluster.api)
    for copy in 0..<(plan.sharesEndpoint ? 1 : 2) {
      let endpoint = try await ApplicationEndpoint.start(
        over: [coordinator], port: plan.port ?? 0, showsKeys: plan.showsKeys,
        gate: { await self.route(self.mocks.named($0), copy: copy) })
      state.withLock { $0.endpoints.append(endpoint) }
    }
  }

  func close() async {
    await mocks.stop()
    for endpoint in state.withLock({ $0.endpoints }) { _ = await endpoint.stop(origin: .now) }
  }

  /// - Parameter copy: 1 for work that runs beside other work.
  func endpoint(copy: Int) -> ApplicationEndpoint { state.withLock { $0.endpoints[plan.sharesEndpoint ? 0 : copy] } }

  /// The environment of the user's program.
  func variables(copy: Int = 0) -> [String: String] {
    let url = endpoint(copy: copy).url
    let added = ["GANTRY_EXPLORE": "1", "AWS_MAX_ATTEMPTS": "\(ExploreLimits.askedAttempts)"]
    var variables = environment(endpoint: url).merging(added) { own, _ in own }
    variables["GANTRY_DRILL_RUN"] = "1"
    return variables
  }

  private func environment(endpoint: String) -> [String: String] {
    var variables = tables.cluster.variables(endpoint: endpoint)
    // Calls to such an endpoint would bypass Gantry.
    variables = variables.filter { !$0.key.hasPrefix("AWS_ENDPOINT_URL_") || $0.value == endpoint }
    variables.merge(plan.mocks.variables(endpoint: endpoint)) { _, mocked in mocked }
    variables["GANTRY_EXPLORE_JOB"] = "\(number)"
    return ShiftedClock.shifting(variables, by: clockShift)
  }

  /// Returns to the starting tables, and runs `before`.
  func reset() async throws {
    try await empty()
    try await runBefore()
  }

  func empty() async throws {
    try await tables.reset()
    try await mocks.reset()
  }

  func runBefore() async throws {
    guard let result = await shell(plan.before), !result.end.isSuccess else { return }
    try Task.checkCancellation()
    if let trouble = state.withLock({ $0.trouble }) { throw trouble }
    throw CommandError("the command 'before' \(result.end.text):\n\(result.output)")
  }

  func shell(_ line: String?) async -> CommandResult? {
    guard let line else { return nil }
    let variables = environment(endpoint: endpoint(copy: 0).url)
    state.withLock {
      $0.isShellRunning = true
      $0.trouble = nil
    }
    defer { state.withLock { $0.isShellRunning = false } }
    let result = await CommandResult(running: .shell(line, variables), timeout: plan.firstTimeout)
    state.withLock { $0.shellSeconds += result.seconds }
    return result
  }

  private func route(_ call: WaitingCall, copy: Int) async -> HTTPResponse? {
    state.withLock { $0.callCounts.begun += 1 }
    defer { state.withLock { $0.callCounts.ended += 1 } }
    var response: HTTPResponse?
    if let run = current, let process = await run.sender(atEndpointOf: copy) {
      response = await run.answer(call, of: process)
    } else {
      // A task of its own, because the end of a piece of work cancels the gate.
      response = await Task { await self.answer(call) }.value
    }
    // Some SDKs would set their signatures by it, and hide the shift.
    if clockShift > 0 { response?.headers.removeAll { $0.name.lowercased() == "date" } }
    return response
  }

  /// For a call that belongs to no piece of work.
  private func answer(_ call: WaitingCall) async -> HTTPResponse? {
    let isOfProgram = state.withLock { !$0.isShellRunning }
    if call.isForeign, mocks.isRefused(call) {
      state.withLock { $0.trouble = CommandError(Mocks.advice(for: Set(call.tables))) }
    }
    do {
      return try await call.isForeign ? mocks.pass(call, isOfProgram: isOfProgram) : tables.send(call)
    } catch {
      state.withLock { $0.trouble = error as? CommandError }
      return nil
    }
  }
}
