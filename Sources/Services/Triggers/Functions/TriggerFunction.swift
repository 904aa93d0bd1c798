internal import Client
internal import OS
internal import Streams
internal import TLS

enum FunctionOutcome: Sendable {
  case answered([UInt8])
  /// `reason` goes to the log. `detail` is what the function said: it may hold item values, and is never logged.
  case failed(reason: String, detail: [UInt8] = [])
  /// The function did not run, so no retry is used up.
  case unreachable(String)
}

/// One way to call a function. Several shards call it at the same time.
protocol TriggerFunction: Sendable {
  func call(_ event: [UInt8], id: String) async -> FunctionOutcome
  /// Ends its processes. No call is under way.
  func shutDown() async
}

extension TriggerFunction {
  func shutDown() async {}
}

extension TriggerPlan {
  func function(_ service: ServiceConnection) throws -> any TriggerFunction {
    switch target {
    case .command(let words): return CommandFunction(command: try command(words, service), timeoutMs: timeoutMs)
    case .url(let url): return try URLFunction(url, name: name, timeoutMs: timeoutMs, http: service.http)
    case .runtime(let words):
      return RuntimePool(try command(words, service), arn: functionARN(in: service.client.region), timeoutMs: timeoutMs)
    }
  }

  /// Each use names the endpoint that the trigger calls at that time, so the function also leaves a dead coordinator.
  private func command(_ words: [String], _ service: ServiceConnection) throws -> @Sendable () -> UserCommand {
    guard let program: String = words.first, Program.canRun(program) else {
      throw TriggerError("cannot run '\(words.first ?? "")': there is no such program, or it is not executable")
    }
    let defaults: [String: String] = [
      "AWS_LAMBDA_FUNCTION_VERSION": "$LATEST", "AWS_LAMBDA_FUNCTION_MEMORY_SIZE": "128",
      "AWS_LAMBDA_LOG_GROUP_NAME": "/aws/lambda/\(name)", "AWS_LAMBDA_LOG_STREAM_NAME": name,
      "LAMBDA_TASK_ROOT": try Files.resolved("."),
    ]
    var variables: [String: String] = Program.ownVariables.merging(defaults) { own, _ in own }
    // With these, a `gantry` command in the function would act as a member of the cluster.
    for variable in [MemberFiles.certificateVariable, MemberFiles.authorityVariable] { variables[variable] = nil }
    variables["AWS_LAMBDA_FUNCTION_NAME"] = name
    if let handler { variables["_HANDLER"] = handler }
    for variable in ["AWS_REGION", "AWS_DEFAULT_REGION"] { variables[variable] = service.client.region }
    let firstKey = try keyFile.map { try AWSCredentials(keyFile: $0) }
    return { [variables] in
      var current = ["AWS_ENDPOINT_URL_DYNAMODB": service.client.endpoint.description]
      let key = keyFile.flatMap { try? AWSCredentials(keyFile: $0) } ?? firstKey
      current["AWS_ACCESS_KEY_ID"] = key?.accessKey
      current["AWS_SECRET_ACCESS_KEY"] = key?.secretKey
      return UserCommand(words: words, variables: variables.merging(current) { own, _ in own })
    }
  }
}

/// Lets a bounded number of calls run. Others wait in the order of their arrival.
actor LimitedFunction: TriggerFunction {
  private let function: any TriggerFunction
  private var free: Int
  private var waiting: [CheckedContinuation<Void, Never>] = []

  init(_ function: any TriggerFunction, callsMax: Int) {
    self.function = function
    free = callsMax
  }

  func call(_ event: [UInt8], id: String) async -> FunctionOutcome {
    if free > 0 { free -= 1 } else { await withCheckedContinuation { waiting.append($0) } }
    defer { if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() } }
    if Task.isCancelled { return .unreachable("the trigger stops") }
    // A task of its own is not cancelled: a trigger that stops lets its calls finish.
    return await Task { await function.call(event, id: id) }.value
  }

  func shutDown() async { await function.shutDown() }
}
