internal import OS

/// Keeps runtimes warm. A new one starts when all are busy.
actor RuntimePool: TriggerFunction {
  private let command: UserCommand
  private let arn: String
  private let timeoutMs: Int
  private var idle: [LambdaRuntime] = []

  init(_ command: UserCommand, arn: String, timeoutMs: Int) {
    self.command = command
    self.arn = arn
    self.timeoutMs = timeoutMs
  }

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    let runtime: LambdaRuntime = idle.popLast() ?? LambdaRuntime(command, arn: arn, timeoutMs: timeoutMs)
    defer { idle.append(runtime) }
    return await runtime.call(event, id: id)
  }

  func shutDown() async {
    for runtime in idle { await runtime.shutDown() }
  }
}
