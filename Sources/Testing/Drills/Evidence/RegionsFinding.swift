internal import Client
internal import Items
internal import OS
internal import Tables

/// What the replicas of tables in all regions came to when nobody wrote any more.
enum RegionsFinding: Sendable, Equatable {
  /// They never had the same, and what differed at last.
  case different(String)
  /// Items of all tables in each region, and how long it took.
  case equal(items: Int, seconds: Double)

  private static let pollMs = 100

  /// - Parameters:
  ///   - clients: one for each region.
  ///   - limit: when to give up.
  static func look(at tables: [String], _ clients: [DynamoClient], limit: Duration) async -> RegionsFinding {
    let start = ContinuousClock.now
    while true {
      let finding = await compare(tables, clients, since: start)
      if case .equal = finding { return finding }
      guard ContinuousClock.now - start < limit, !Task.isCancelled else { return finding }
      try? await TaskTimer.sleep(for: .milliseconds(pollMs))
    }
  }

  private static func compare(
    _ tables: [String], _ clients: [DynamoClient], since start: ContinuousClock.Instant
  ) async -> RegionsFinding {
    var items = 0
    for table in tables {
      var first: Set<AttributeMap>?
      for client in clients {
        do {
          let found = Set(try await TableClient(table, client).items(.scan))
          guard let first else {
            first = found
            continue
          }
          guard first == found else {
            let count = first.symmetricDifference(found).count
            return .different(
              "\(client.region) and \(clients[0].region) differ in \(count) versions of items of \(table)")
          }
        } catch {
          return .different("\(table) cannot be read in \(client.region): \(error)")
        }
      }
      items += first?.count ?? 0
    }
    return .equal(items: items, seconds: Clocks.seconds(ContinuousClock.now - start))
  }
}
