package import Client
package import FHIRStore
internal import OS
internal import Records

/// An erasure finds only the resources that name the patient. Those of an order that has just moved here may not yet.
package enum PendingMoves {
  private static let attemptsMax = 40
  private static let pause = Duration.milliseconds(250)

  /// Does what a server would do for the charts that have another patient's items. False if one cannot be shown.
  package static func show(to patients: [String], table: String, client: DynamoClient, store: ResourceStore)
    async throws -> Bool
  {
    let table = RecordTable(table, client)
    let backlog = ChartBacklog.unobserved()
    for patient in patients {
      _ = try await table.forEach(in: RecordKey.partition(of: patient)) { item in
        if let origin = Patient(item).movedFrom, !patients.contains(origin) { backlog.add([patient]) }
      }
    }
    for _ in 0..<attemptsMax where !backlog.isEmpty {
      for due in backlog.due { _ = try await ChartWriter(table: table, store: store, backlog: backlog).show(due) }
      if !backlog.isEmpty { try await TaskTimer.sleep(for: pause) }
    }
    return backlog.isEmpty
  }
}
