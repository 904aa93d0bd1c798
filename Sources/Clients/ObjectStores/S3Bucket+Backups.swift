internal import Client

extension S3Bucket {
  /// Whether Gantry's document store has yet to copy the object to its archive, as after backups were switched on.
  package func awaitsBackup(of key: String) async throws -> Bool {
    let response = try await send("GET", key, [("Range", "bytes=0-0")])
    try require(response, to: "read", key)
    return response.header("x-gantry-backup") == "pending"
  }
}
