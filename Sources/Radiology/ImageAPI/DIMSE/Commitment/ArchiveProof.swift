internal import Client
internal import Items
internal import OS
internal import Streams

/// Waits until the archive has what the index and the document store's catalogue show. A scanner deletes a confirmed image,
/// so the image must outlast the loss of all nodes.
struct ArchiveProof: Sendable {
  /// Scanners commonly leave an idle association after 30 s.
  private static let patienceSeconds = 20
  private static let pause = Duration.milliseconds(50)

  let service: ServiceConnection
  let table: String

  /// Returns at once if the table has no backups. Throws if the archive has not got all earlier writes in time.
  func wait() async throws {
    // Amazon keeps each write in several zones, and `gantry cluster restore` does not restore its tables.
    if service.isAmazon { return }
    let deadline = ContinuousClock.now + .seconds(Self.patienceSeconds)
    var request = JSONValue.members(["TableName": .text(table)])
    var cause = "it was not written within \(Self.patienceSeconds) s"
    while .now < deadline {
      do {
        let answer = try await call("AwaitArchive", of: .gantry, request)
        if ["ARCHIVED", "UNUSED"].contains(answer["Status"]?.text) { return }
        if let time = answer["AskedAtMs"] { request = .members(["TableName": .text(table), "AskedAtMs": time]) }
      } catch let error as CallError {
        if error.code != nil, await lacksBackups() { return }
        guard error.isTransient else { throw refusal(error) }
        cause = "\(error)"
      }
      try await TaskTimer.sleep(for: Self.pause)
    }
    throw CommandError("the archive may lack the images: \(cause). See `gantry cluster status`")
  }

  /// Other DynamoDB services lack the call, but an error alone proves nothing.
  private func lacksBackups() async -> Bool {
    do {
      let answer = try await call("DescribeContinuousBackups", of: .tables, .members(["TableName": .text(table)]))
      let recovery = answer["ContinuousBackupsDescription"]?["PointInTimeRecoveryDescription"]
      return recovery?["PointInTimeRecoveryStatus"]?.text == "DISABLED"
    } catch {
      return (error as? CallError)?.code == "UnknownOperationException"
    }
  }

  private func refusal(_ error: CallError) -> CommandError {
    CommandError(
      "the API does not tell whether the images are archived: \(error). Upgrade the coordinators, and allow this "
        + "service dynamodb:DescribeContinuousBackups on \(table)")
  }

  private func call(_ operation: String, of family: APIFamily, _ request: JSONValue) async throws -> JSONValue {
    try JSONValue(parsing: try await service.client.call(operation, of: family, body: request.serialized))
  }
}
