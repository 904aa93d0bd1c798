internal import CallAnalysis
internal import Client
internal import Environment
internal import OS
internal import ReportKit

/// A program that keeps running from case to case. A piece of its work is one request.
actor ExploredService: ExploredProgram {
  /// What a request did without failures.
  private struct Trace: Equatable {
    var status: Int?
    var operations: [String]
  }

  private static let unavailableStatus = 503

  private let lane: Lane
  private let plan: ServicePlan
  private var server: ServerProcess?
  /// The calls of its start. They make its tables anew for each case.
  private var startCalls: [WaitingCall] = []
  /// They make its buckets and objects anew.
  private var startUploads: [ServiceCall] = []
  /// `before` creates tables, so the service may need it at its start. Otherwise `before` may need the service.
  private var startsAfterBefore = false
  private var startsFresh: Bool
  private var usual: [Trace] = []
  /// For each request, the most calls that have followed its response.
  private var lateCalls: [Int: Int] = [:]
  private var memory = ClientMemory()
  private(set) var notes: [String] = []

  init(_ lane: Lane, _ plan: ServicePlan) {
    self.lane = lane
    self.plan = plan
    startsFresh = plan.startsFresh
  }

  func prepare(for failures: FailureCase) async throws {
    if usual.isEmpty { try await rehearse() }
    try await reset()
    if failures.has(.staleRead) { try await lane.tables.keepOldVersions() }
    for number in failures.work.earlier {
      let (trace, output) = try await sendWithoutFailures(number)
      guard trace.status == usual[number - 1].status else {
        let reason = "request \(number) got another status than at first; try --fresh-service"
        throw References.Obstacle(reason: reason, output: output)
      }
    }
    _ = server?.takeLog()
  }

  func run(_ start: WorkStart) async throws -> CommandResult {
    let began = ContinuousClock.now
    let number = start.failures.work.request(of: start.process)
    let isRestart = !isRunning
    let timeout = isRestart ? lane.plan.firstTimeout : start.timeout
    let server = try await runningServer()
    let message = try memory.message(for: plan.requests[number - 1])
    var reply = await server.send(message, timeout: timeout)
    let areFailuresOver = start.process >= start.failures.steps.count
    if isRestart, areFailuresOver, (try? reply.get())?.status == Self.unavailableStatus {
      // It listens already, but its start is not over before its calls pause.
      await awaitPause(expecting: .max)
      reply = await server.send(message, timeout: timeout)
    }
    let late = lateCalls[number, default: 0]
    // A failure may add any number of calls. And the call that waits may be a late one of the first request.
    await awaitPause(
      expecting: late == 0 || start.failures.steps.isEmpty ? late : .max,
      whileCallWaits: start.failures.hasSecondCopy && (late == 0 || start.process > 0))
    var result = CommandResult(end: .stopped, seconds: began.duration(to: .now) / .seconds(1))
    switch reply {
    case .success(let response):
      // A request may be meant to be refused.
      let isUsual = !start.failures.work.isMixed && response.status == usual[number - 1].status
      result.end = .exited(response.status < 400 || isUsual ? 0 : Int32(response.status))
      result.answer = Self.text(of: reply)
      result.status = response.status
      if Task.isCancelled { await server.kill() }
    case .failure(let failure):
      if !Task.isCancelled { result.end = failure.code == .timeout ? .timedOut : .exited(1) }
      // It may be dying, or still at work on the request.
      await server.kill()
    }
    result.output = shown(reply, server)
    return result
  }

  func check() async -> CommandResult? {
    // The check may ask the service.
    if lane.plan.afterwards != nil, !isRunning { try? await runningServer().awaitFirstAnswer() }
    return await lane.shell(lane.plan.afterwards)
  }

  func end() async { await server?.kill() }

  /// The variables change with the clock.
  private var isRunning: Bool { server?.end == nil && server?.variables == lane.variables() }

  private func runningServer() async throws -> ServerProcess {
    if let server, isRunning { return server }
    await server?.kill()
    let started = try ServerProcess(on: lane, at: plan.address)
    server = started
    return started
  }

  /// Sends all requests, and then all again on new tables. That shows whether the service remembers the first time.
  private func rehearse() async throws {
    try ServerProcess.requireFree(plan.address)
    if await lane.shell(lane.plan.before)?.end.isSuccess == true { startsAfterBefore = try await lane.tables.hasAny() }
    try await reset()
    await lane.mocks.beginRound()
    for number in 1...plan.requests.count {
      let (trace, output) = try await sendWithoutFailures(number)
      guard let status = trace.status, status < (trace.operations.isEmpty ? 400 : 500) else {
        let what = trace.status.map { "status \($0)" } ?? "no response"
        throw References.Obstacle(reason: "request \(number) got \(what) without any failure", output: output)
      }
      if status >= 400 { notes.append("Request \(number) gets status \(status) without any failure.") }
      usual.append(trace)
    }
    await lane.mocks.endRound()
    // Each of its workers may fetch a token of its own.
    for _ in 1...(lane.plan.mocks.all.isEmpty ? 1 : 4) where !startsFresh { try await rehearseAgain() }
    if let note = await lane.mocks.startCalls.note { notes.append(note) }
  }

  private func rehearseAgain() async throws {
    try await reset()
    await lane.mocks.beginRound()
    for number in 1...plan.requests.count where !startsFresh {
      startsFresh = try await sendWithoutFailures(number).trace != usual[number - 1]
    }
    guard startsFresh else { return await lane.mocks.endRound() }
    notes.append("The service remembers earlier requests, so it started anew for each case.")
  }

  private func reset() async throws {
    if startsFresh || !isRunning { await server?.kill() }
    memory = ClientMemory()
    try await lane.empty()
    if startsAfterBefore { try await lane.runBefore() }
    if isRunning {
      try await lane.tables.repeatChanges(of: startCalls)
      try await lane.mocks.repeatChanges(of: startUploads)
    } else {
      await lane.mocks.beginJournal()
      await lane.tables.beginJournal()
      try await runningServer().awaitFirstAnswer()
      let mayCallMore = await lane.tables.journal?.count ?? 0 < startCalls.count
      // It may create its tables while it listens already.
      await awaitPause(expecting: usual.isEmpty || mayCallMore ? .max : 0)
      startCalls = await lane.tables.endJournal()
      startUploads = await lane.mocks.endJournal()
    }
    if !startsAfterBefore { try await lane.runBefore() }
  }

  private func sendWithoutFailures(_ number: Int) async throws -> (trace: Trace, output: String) {
    let server = try await runningServer()
    await lane.tables.beginJournal()
    let reply = await server.send(try memory.message(for: plan.requests[number - 1]), timeout: lane.plan.firstTimeout)
    let late = await awaitPause(expecting: lateCalls[number] ?? .max)
    lateCalls[number] = max(late, lateCalls[number, default: 0])
    // Many libraries describe a table only once.
    let calls = await lane.tables.endJournal().filter { $0.kind != .control || $0.operation == "CreateTable" }
    try Task.checkCancellation()
    let response = try? reply.get()
    if let response { memory.keep(headers: response.headers, body: response.body, of: number) }
    return (
      Trace(status: response?.status, operations: calls.map(\.operation).sorted()), shown(reply, server)
    )
  }

  /// - Parameter whileCallWaits: a call of another request may be open.
  /// - Returns: the number of calls before the pause. 0 if none came, as beside a job that polls.
  @discardableResult private func awaitPause(expecting calls: Int, whileCallWaits: Bool = false) async -> Int {
    let patience: Duration = calls == 0 ? .seconds(1) : .seconds(6) + .nanoseconds(lane.plan.lateness.nanoseconds)
    let deadline = ContinuousClock.now + patience
    var pause = CallPause(expecting: calls, after: lane.callCounts, at: .now)
    while .now < deadline, !Task.isCancelled {
      try? await TaskTimer.sleep(for: CallPause.short)
      if pause.hasCome(lane.callCounts, openMax: whileCallWaits ? 1 : 0, at: .now) { return pause.calls }
    }
    return 0
  }

  private static func text(of reply: Result<HTTPResponse, TransportFailure>) -> String {
    switch reply {
    case .success(let response):
      let target = response.header("Location").map { " \($0)" } ?? ""
      return "\(response.status)\(target)\n\(String(decoding: response.body, as: UTF8.self))"
    case .failure(let failure): return failure.description
    }
  }

  /// A good response mostly holds item values or tokens.
  private func shown(_ reply: Result<HTTPResponse, TransportFailure>, _ server: ServerProcess) -> String {
    if case .success(let response) = reply, response.status < 400, !lane.plan.showsValues {
      return server.takeLog() + "\(response.status) (--show-values shows the response)\n"
    }
    return server.takeLog() + PrintableText.of(String(Self.text(of: reply).prefix(OutputPipe.shownBytesMax))) + "\n"
  }
}
