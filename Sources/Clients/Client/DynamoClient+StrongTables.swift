internal import Items

/// The replicas of a strongly consistent global table come and go together.
extension DynamoClient {
  /// Replicas are removed to clean up, which must not hang if a region is down.
  private static let removalPatienceMs = 60_000

  /// False also if there is no such table.
  private func isStrong(_ table: String) async throws(CallError) -> Bool {
    guard try await tableStatus(table) != nil else { return false }
    return try await description(of: table)["MultiRegionConsistency"]?.text == "STRONG"
  }

  /// Returns when the table is active here and in the regions of `others`. A strong table is left as it is.
  package func makeStrong(_ table: String, with others: [DynamoClient], progress: WaitProgress = { _ in })
    async throws(CallError)
  {
    guard try await !isStrong(table) else { return }
    try await wait(for: table, toBe: ["ACTIVE"], Self.tablePatienceMs, progress)
    let request = JSONValue.members([
      "TableName": .text(table), "MultiRegionConsistency": .text("STRONG"),
      "ReplicaUpdates": Self.updates("Create", others.map(\.region)),
    ])
    _ = try await call("UpdateTable", body: request.serialized)
    for client in others + [self] {
      try await client.wait(for: table, toBe: ["ACTIVE"], Self.tablePatienceMs, progress)
    }
  }

  /// Takes back ``makeStrong(_:with:)``, so that the table can be deleted. Other tables are left as they are.
  package func removeStrongReplicas(of table: String) async throws(CallError) {
    guard try await isStrong(table) else { return }
    let replicas = try await description(of: table)["Replicas"]?.elements ?? []
    let others = replicas.compactMap { $0["RegionName"]?.text }.filter { $0 != region }
    let request = JSONValue.members(["TableName": .text(table), "ReplicaUpdates": Self.updates("Delete", others)])
    _ = try await call("UpdateTable", body: request.serialized)
    let unreported: WaitProgress = { _ in }
    try await wait(for: "the replicas of \(table) to leave", Self.removalPatienceMs, unreported) {
      () async throws(CallError) in
      let now = try await description(of: table)
      return now["MultiRegionConsistency"]?.text != "STRONG" && now["TableStatus"]?.text == "ACTIVE"
    }
  }

  private static func updates(_ action: String, _ regions: [String]) -> JSONValue {
    .array(regions.map { .members([action: .members(["RegionName": .text($0)])]) })
  }
}
