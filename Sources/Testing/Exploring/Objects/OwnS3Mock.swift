internal import Client
internal import Drills
internal import OS

/// moto's server, for a program that calls S3 and has no mock for it. It starts at the first such call.
actor OwnS3Mock {
  static let advice = "install moto, which Gantry then starts: pip install 'moto[server]'; or add --mock s3=URL"
  private static let program = "moto_server"
  private static let startSecondsMax = 120

  let endpoint: Endpoint
  private let http: HTTPClient
  private var server: CommandTask?
  private var start: Task<Void, any Error>?
  private var hasEnded = false

  /// Nil if moto is not installed.
  init?(_ http: HTTPClient) throws {
    guard Program.canRun(Self.program), let endpoint = Endpoint("127.0.0.1:\(try Ports.pick(except: []))") else {
      return nil
    }
    self.endpoint = endpoint
    self.http = http
  }

  /// Returns when it answers.
  func awaitStart() async throws {
    if start == nil { start = Task { try await launch() } }
    try await start?.value
  }

  /// Deletes all buckets.
  func empty() async throws {
    guard start != nil else { return }
    try await awaitStart()
    let answer = try await http.post("/moto-api/reset", body: [], to: endpoint, timeoutMs: 30_000)
    guard answer.status == 200 else { throw CommandError("\(Self.program) answered a reset with \(answer.status)") }
  }

  func stop() async {
    start?.cancel()
    await server?.kill()
  }

  private func launch() async throws {
    let words = [Self.program, "-H", endpoint.host, "-p", "\(endpoint.port)"]
    let server = CommandTask(
      UserCommand(words: words, variables: Program.ownVariables), timeout: nil, keeps: true, echoes: false)
    self.server = server
    let end = Task {
      let output = await server.wait().output
      hasEnded = true
      return output
    }
    let deadline = ContinuousClock.now + .seconds(Self.startSecondsMax)
    // The first call of S3 loads that part of moto.
    while (try? await http.get("/", from: endpoint, timeoutMs: 30_000)) == nil {
      guard !hasEnded, .now < deadline else {
        await server.kill()
        throw CommandError("\(Self.program) did not start; \(Self.advice). It printed:\n\(await end.value)")
      }
      try await TaskTimer.sleep(for: .milliseconds(50))
    }
  }
}
