internal import OS

/// Keeps runtimes warm. A new one starts when all are busy, or when the endpoint or the key has changed.
actor RuntimePool: TriggerFunction {
  private let command: @Sendable () -> UserCommand
  private let arn: String
  private let timeoutMs: Int
  private var idle: [LambdaRuntime] = []

  init(_ command: @escaping @Sendable () -> UserCommand, arn: String, timeoutMs: Int) {
    self.command = command
    self.arn = arn
    self.timeoutMs = timeoutMs
  }

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    let command = command()
    while let outdated = idle.firstIndex(where: { $0.command.variables != command.variables }) {
      await idle.remove(at: outdated).shutDown()
    }
    let runtime: LambdaRuntime = idle.popLast() ?? LambdaRuntime(command, arn: arn, timeoutMs: timeoutMs)
    defer { idle.append(runtime) }
    return await runtime.call(event, id: id)
  }

  func shutDown() async {
    for runtime in idle { await runtime.shutDown() }
  }
}
