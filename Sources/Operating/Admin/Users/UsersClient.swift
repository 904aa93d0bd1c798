package import Client
package import Items
package import OS
package import Topology

/// Calls Gantry's own operations on users and roles.
package struct UsersClient: Sendable {
  package let endpoints: [Endpoint]
  package let region: String
  /// Nil: those of the endpoints' key file.
  package let credentials: AWSCredentials?

  package static let noAuthentication: CommandError = CommandError(
    "this cluster has no users: its topology lacks `authentication: required`")
  /// Coordinators ask for changes every 200 ms.
  private static let spreadMs: Int = 400
  private static let regionPatience: Duration = .seconds(5)

  package init(endpoints: [Endpoint], region: String, credentials: AWSCredentials?) {
    (self.endpoints, self.region, self.credentials) = (endpoints, region, credentials)
  }

  /// Calls a local cluster as its administrator.
  package init(of folder: DataFolder, region name: String?) throws(CommandError) {
    let regions: [ClusterDescription.Region] = try ClusterDescription.ofRunning(folder).regions
    guard let region = regions.first(where: { name == nil || $0.name == name }) else {
      throw CommandError("the cluster's regions are \(regions.map(\.name).joined(separator: ", "))", exitCode: 2)
    }
    let endpoints: [Endpoint] = region.processes.filter { $0.role == .coordinator }.compactMap(\.apiEndpoint)
    self.init(endpoints: endpoints, region: region.name, credentials: nil)
  }

  package func call(_ operation: String, _ members: [String: JSONValue]) async throws(CommandError) -> JSONValue {
    do throws(CallError) {
      return try await send(operation, members, to: region, retries: .standard, timeoutMs: 12_000)
    } catch {
      guard case .service(let failure) = error else { throw CommandError("\(error)") }
      if failure.code == "UnknownOperationException" { throw Self.noAuthentication }
      let advice: String = failure.isAboutCredentials ? " If no key works, see: gantry users enrol --help" : ""
      throw CommandError(failure.code == "ValidationException" ? failure.message : "\(failure)\(advice)")
    }
  }

  /// Makes a change, and waits for all regions to have it.
  func change(_ operation: String, _ members: [String: JSONValue]) async throws(CommandError) -> UsersReport {
    let receipt: JSONValue = try await call(operation, members)
    var report: UsersReport = UsersReport()
    report.warnings = receipt["warnings"]?.elements?.compactMap(\.text) ?? []
    let change = ["Change": receipt["change"] ?? .null, "Effect": receipt["effect"] ?? .text("")]
    for other: String in receipt["otherRegions"]?.elements?.compactMap(\.text) ?? [] {
      if try await !has(change, reached: other) { report.unconfirmedRegions.append(other) }
    }
    try? await TaskTimer.sleep(for: .milliseconds(Self.spreadMs))
    if !report.unconfirmedRegions.isEmpty { report.hasEndedOwnKey = await ask(region, about: change) == .keyIsRefused }
    return report
  }

  private enum ChangeAnswer { case present, replaced, keyIsRefused, unknown }

  private func has(_ change: [String: JSONValue], reached other: String) async throws(CommandError) -> Bool {
    let deadline: ContinuousClock.Instant = .now + Self.regionPatience
    while ContinuousClock.now < deadline {
      let answer: ChangeAnswer = await ask(other, about: change)
      if answer == .present { return true }
      guard answer != .replaced else {
        throw CommandError(
          "a simultaneous change of the same user or role has replaced this one in \(other); check "
            + "`gantry users list`, and repeat the command")
      }
      // The other region may still learn of a new key. A key that the own region refuses has ended.
      if answer == .keyIsRefused, await ask(region, about: change) == .keyIsRefused { return false }
      try? await TaskTimer.sleep(for: .milliseconds(100))
    }
    return false
  }

  private func ask(_ region: String, about change: [String: JSONValue]) async -> ChangeAnswer {
    let twice: RetryPolicy = RetryPolicy(attemptsMax: 2, firstDelayMs: 0, delayMsMax: 0)
    do throws(CallError) {
      let answer: JSONValue = try await send(
        "HasChange", change, to: region, retries: twice, timeoutMs: 2_000)
      if answer["replaced"]?.bool == true { return .replaced }
      return answer["present"]?.bool == true ? .present : .unknown
    } catch {
      guard case .service(let failure) = error, failure.isAboutCredentials else { return .unknown }
      return .keyIsRefused
    }
  }

  private func send(
    _ operation: String, _ members: [String: JSONValue], to region: String, retries: RetryPolicy, timeoutMs: Int
  ) async throws(CallError) -> JSONValue {
    let body: JSONValue = .object(members.map { JSONValue.Member(name: Array($0.key.utf8), value: $0.value) })
    let answer: [UInt8] = try await HTTPClient.during { (http) async throws(CallError) -> [UInt8] in
      try await DynamoClient(
        endpoints: endpoints, region: region, credentials: credentials, http: http, retries: retries,
        timeoutMs: timeoutMs
      ).call(operation, of: .gantry, body: Array(body.compact.utf8))
    }
    return (try? JSONValue(parsing: answer)) ?? .null
  }
}
