internal import CallAnalysis
package import Client
internal import Drills
package import OS
internal import Synchronization
package import Topology

/// Runs a user's command behind the proxy, and makes a workload of its calls.
package struct RecordingRun: Sendable {
  package typealias Outcome = (workload: RecordedWorkload, end: CommandEnd)

  private let command: [String]
  /// A line for the shell, whose calls are not recorded.
  package var before: String?
  /// The temporary cluster starts with these.
  package var tables = StartingTables()
  /// Nil starts a temporary cluster.
  package var cluster: (endpoint: Endpoint, region: String)?
  package var hidesNames = false
  package var keepsPrefixes = false
  /// Of the endpoint. 0 takes a free one.
  package var port = 0

  package init(command: [String]) { self.command = command }

  /// Cancelling the task ends the command, and gives what was recorded so far.
  package func run(notes: @escaping @Sendable (String) -> Void) async throws -> Outcome {
    if let (endpoint, region) = cluster {
      return try await run(at: endpoint, region, notes) { endpoint.commandVariables(url: $0, region: region) }
    }
    return try await ScratchCluster.during(tables: tables, separatesAccessKeys: false, notes) {
      try await run(at: $0.api, $0.region, notes, variables: $0.variables)
    }
  }

  private func run(
    at api: Endpoint, _ region: String, _ notes: (String) -> Void, variables: (String) -> [String: String]
  ) async throws -> Outcome {
    try await HTTPClient.during { http in
      let stored = api.storedKey
      @Sendable func client(_ accessKey: String) -> DynamoClient {
        DynamoClient(
          endpoint: api, region: region,
          credentials: stored ?? (accessKey.isEmpty ? nil : AWSCredentials(accessKey: accessKey, secretKey: "local")),
          http: http, retries: RetryPolicy(attemptsMax: 3, firstDelayMs: 20, delayMsMax: 100), skipsErrorRules: true)
      }
      do throws(CallError) { _ = try await client("local").call("ListTables", body: Array("{}".utf8)) } catch {
        guard error.code == "AccessDeniedException" else {
          throw CommandError("cannot use \(api): \(error); check --endpoint, and GANTRY_KEY_FILE if it needs a key")
        }
      }
      let targets = [ProxiedCoordinator(name: "", region: region, endpoint: api)]
      if let before {
        // Through a proxy, it need not trust the cluster's certificate.
        let proxy = try await ApplicationEndpoint.start(
          over: targets, port: port, observes: false, isPrivate: cluster != nil)
        let end = await UserCommand.shell(before, variables(proxy.url)).run(timeout: nil)
        _ = await proxy.stop(origin: .now)
        guard end.isSuccess else { throw CommandError("--before \(end.text), so nothing was recorded") }
      }
      let observer = Observer(client: client)
      let proxy = try await ApplicationEndpoint.start(
        over: targets, port: port, isPrivate: cluster != nil, witness: { await observer.witness($0) })
      notes("recording at \(proxy.url) until the command ends, or until Ctrl-C")
      let end = await UserCommand(words: command, variables: variables(proxy.url)).run(timeout: nil)
      _ = await proxy.stop(origin: .now)
      let census = observer.census.withLock { $0 }
      return (RecordedWorkload(census, hidesNames: hidesNames, keepsPrefixes: keepsPrefixes), end)
    }
  }
}
