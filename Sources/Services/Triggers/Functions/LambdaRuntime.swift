internal import Client
internal import HTTPServer
internal import OS
internal import System

/// One process of a function, and the runtime API (version 2018-06-01) that it talks to. It takes one call at a time.
actor LambdaRuntime {
  private struct Invocation {
    let id: String
    /// Nil once the process has it.
    var event: [UInt8]?
    let caller: CheckedContinuation<FunctionOutcome, Never>
    /// Why the process is being ended. The caller waits for that end, so that a retry never runs beside this call.
    var verdict: FunctionOutcome?
  }

  let command: UserCommand
  private let arn: String
  private let timeoutMs: Int
  private var process: Task<Void, Never>?
  private var timer: Task<Void, any Error>?
  private var invocation: Invocation?
  /// The process's open request for its next event.
  private var asker: CheckedContinuation<HTTPAnswer, Never>?

  init(_ command: UserCommand, arn: String, timeoutMs: Int) {
    self.command = command
    self.arn = arn
    self.timeoutMs = timeoutMs
  }

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    await withCheckedContinuation { caller in
      invocation = Invocation(id: id, event: event, caller: caller)
      if process == nil { process = Task { await runProcess() } }
      setTimer(ms: TriggerLimits.runtimeStartMsMax, "the runtime did not ask AWS_LAMBDA_RUNTIME_API for an event")
      handOver()
    }
  }

  func shutDown() async {
    process?.cancel()
    await process?.value
  }

  private func runProcess() async {
    defer { process = nil }
    do {
      let server: WebServer = try await WebServer(
        host: "127.0.0.1", port: 0, isPrivate: true, bodyBytesMax: TriggerLimits.payloadBytesMax, clock: RealClock()
      ) { await self.answer($0) }
      var command: UserCommand = self.command
      command.variables["AWS_LAMBDA_RUNTIME_API"] = "127.0.0.1:\(server.port)"
      let end: CommandEnd = await command.run(timeout: nil)
      dismissAsker()
      await server.shutDown()
      dismissAsker()
      finish(invocation?.verdict ?? .failed(reason: "the runtime \(end.text)"))
    } catch {
      finish(.unreachable("cannot serve the runtime API: \(error)"))
    }
  }

  private func answer(_ request: WebRequest) async -> HTTPAnswer {
    let root: String = "/2018-06-01/runtime"
    let current: String = "\(root)/invocation/\(invocation?.id ?? "")"
    switch (request.method, request.path) {
    case ("GET", "\(root)/invocation/next"):
      return await withCheckedContinuation { continuation in
        dismissAsker()
        asker = continuation
        handOver()
      }
    case ("POST", "\(current)/response") where invocation?.verdict == nil: finish(.answered(request.body))
    case ("POST", "\(current)/error") where invocation?.verdict == nil:
      finish(.failed(reason: "the function reported an error", detail: request.body))
    case ("POST", "\(root)/init/error"): abort(.failed(reason: "the function did not initialise", detail: request.body))
    default: return Self.json(400, #"{"errorType":"InvalidRequestID","errorMessage":"Unknown path or request id"}"#)
    }
    return Self.json(202, #"{"status":"OK"}"#)
  }

  private func handOver() {
    guard let id: String = invocation?.id, let event: [UInt8] = invocation?.event, asker != nil else { return }
    invocation?.event = nil
    setTimer(ms: timeoutMs, "the function timed out")
    var answer: HTTPAnswer = HTTPAnswer(contentType: "application/json", body: event)
    answer.headers = [
      ("Lambda-Runtime-Aws-Request-Id", id), ("Lambda-Runtime-Deadline-Ms", "\(EpochTime.nowMs + timeoutMs)"),
      ("Lambda-Runtime-Invoked-Function-Arn", arn), ("Lambda-Runtime-Trace-Id", Self.traceHeader(of: id)),
    ]
    asker.take()?.resume(returning: answer)
  }

  private func dismissAsker() { asker.take()?.resume(returning: Self.json(500, "{}")) }

  private func setTimer(ms: Int, _ reason: String) {
    timer?.cancel()
    timer = Task {
      try await TaskTimer.sleep(for: .milliseconds(ms))
      if !Task.isCancelled { abort(.failed(reason: reason)) }
    }
  }

  private func abort(_ verdict: FunctionOutcome) {
    invocation?.verdict = verdict
    process?.cancel()
  }

  private func finish(_ outcome: FunctionOutcome) {
    timer?.cancel()
    invocation.take()?.caller.resume(returning: outcome)
  }

  /// In the form of X-Ray, and not sampled. Some runtimes exit without it.
  private static func traceHeader(of request: String) -> String {
    let digits = request.filter(\.isHexDigit)
    return
      "Root=1-\(String(EpochTime.nowMs / 1_000, radix: 16))-\(digits.prefix(24));Parent=\(digits.suffix(16));Sampled=0"
  }

  private static func json(_ status: Int, _ text: String) -> HTTPAnswer {
    HTTPAnswer(status: status, contentType: "application/json", body: Array(text.utf8))
  }
}
