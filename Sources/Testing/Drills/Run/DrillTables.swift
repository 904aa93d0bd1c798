internal import Client
internal import Load
internal import Synchronization

/// The tables that a drill needs, so that it can leave somebody's cluster as it was.
final class DrillTables: Sendable {
  /// One for each region, the first one's first. Their calls are not the load's, so they skip error rules.
  let clients: [DynamoClient]
  private let notes: @Sendable (String) -> Void

  private struct State {
    var made: [String] = []
    var found: [String] = []
  }

  private let state = Mutex(State())

  init(_ ends: [Ledger.End], _ http: HTTPClient, _ notes: @escaping @Sendable (String) -> Void) {
    var clients: [DynamoClient] = []
    for end in ends where !clients.contains(where: { $0.region == end.region }) {
      clients.append(DynamoClient(endpoint: end.endpoint, region: end.region, http: http, skipsErrorRules: true))
    }
    self.clients = clients
    self.notes = notes
  }

  /// Before they are made, so that also those are removed whose making was broken off.
  ///
  /// - Parameter isAlone: no other drill can be running there. An endpoint may have other users.
  func note(_ tables: [String], isAlone: Bool) async throws {
    if !isAlone, try await clients[0].tableStatus(Ledger.table) != nil {
      throw DrillError(
        "the table \(Ledger.table) exists: another drill runs against this endpoint, or one was killed; wait for its end, or "
          + "delete the table")
    }
    // The ledger of a killed drill may lack the stream that this one needs.
    if isAlone { for client in clients.reversed() { await remove(Ledger.table, by: client) } }
    for table in tables {
      let isNew = try await clients[0].tableStatus(table) == nil
      // No replica can be made there, and the drill's end would delete that table.
      for other in clients.dropFirst() where isNew {
        guard let status = try await other.tableStatus(table), status != "DELETING" else { continue }
        throw DrillError(
          "\(other.region) has a table \(table) of its own, so the drill cannot replicate one. \(DrillLosses.advice)")
      }
      state.withLock { if isNew { $0.made.append(table) } else { $0.found.append(table) } }
    }
    // Nobody else has a table of this name, so one that a killed drill has left goes too.
    state.withLock { $0.made += [Ledger.table, HeavyReaders.table, FloodClients.table] }
  }

  func replicate(_ tables: [String], strongly: Bool) async throws {
    guard !strongly else {
      for table in tables { try await clients[0].makeStrong(table, with: Array(clients.dropFirst())) }
      return
    }
    for other in clients.dropFirst() {
      notes("creating replicas in \(other.region)")
      for table in tables { try await clients[0].createReplica(of: table, in: other.region) }
    }
  }

  /// Removes what was not there before, also where the drill's task was cancelled, and tells what stays.
  func remove() async {
    let tables = state.withLock { $0 }
    await Task {
      for table in tables.made {
        for client in self.clients.reversed() { await self.remove(table, by: client) }
      }
    }.value
    for table in tables.found { notes("whatever the load wrote remains in the existing table \(table)") }
  }

  private func remove(_ table: String, by client: DynamoClient) async {
    do {
      if clients.count > 1 { try await client.removeStrongReplicas(of: table) }
      try await client.deleteTable(table)
    } catch {
      guard error.code != "ResourceNotFoundException" else { return }
      notes("the drill's table \(table) stays in \(client.region): \(error)")
    }
  }
}
