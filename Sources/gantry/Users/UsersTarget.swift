internal import Admin
internal import ArgumentParser
internal import Client
internal import Items
internal import OS
internal import Topology

/// The cluster whose users a command reads or changes.
struct UsersTarget: ParsableArguments {
  @Option(help: ArgumentHelp("The folder of a local cluster. Calls are signed as its administrator.", valueName: "dir"))
  var data: String?
  @Option(
    help: ArgumentHelp(
      "The API of another cluster. Calls are signed with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or with the key in "
        + "the file GANTRY_KEY_FILE.", valueName: "url"))
  var endpoint: String?
  @Option(help: ArgumentHelp("The region to ask.", valueName: "name")) var region: String?

  func validate() throws {
    if data != nil, endpoint != nil { throw ValidationError("Give either --data or --endpoint.") }
  }

  /// Nil with `--endpoint`.
  func folder() throws -> DataFolder? {
    endpoint == nil ? try DataFolder(existing: data ?? DataFolder.defaultPath) : nil
  }

  func client() throws -> UsersClient {
    if let folder: DataFolder = try folder() { return try UsersClient(of: folder, region: region) }
    let endpoints: [Endpoint]
    do { endpoints = try Endpoint.list(endpoint ?? "") } catch { throw ValidationError("\(error).") }
    return UsersClient(
      endpoints: endpoints, region: RequestRegion.name(region, endpoint ?? ""), credentials: try AWSCredentials())
  }

  func call(_ operation: String, _ members: [String: String]) async throws -> JSONValue {
    let users: UsersClient = try client()
    let values: [String: JSONValue] = members.mapValues { .text($0) }
    return try await users.call(operation, values)
  }
}
