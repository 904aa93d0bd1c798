internal import Client
package import Losses

extension WorkloadPlan {
  /// What the load would overwrite in tables that exist. Changes nothing.
  ///
  /// - Parameters:
  ///   - prepares: whether rows are put before the operations.
  ///   - unnamed: the verdict on a user's table that the workload's settings do not name.
  package func losses(prepares: Bool, unnamed: (String) -> Loss.Reason) async throws(LoadError) -> [Loss] {
    guard workload.mayWrite || (prepares && workload.rowBatchCount > 0) else { return [] }
    return try await HTTPClient.during { (http) async throws(LoadError) in
      var losses: [Loss] = []
      for name in workload.tables.map(\.name) {
        guard let isOwn = try await isOwn(name, http) else { continue }
        let reason = workload.namesTable ? .named : isOwn ? .own : unnamed(name)
        losses.append(Loss(.overwrite, "items of the table \(name) with made-up ones", reason))
      }
      return losses
    }
  }

  /// Nil if no region has the table. Only one replica has the mark, and a region that does not answer is passed over.
  private func isOwn(_ table: String, _ http: HTTPClient) async throws(LoadError) -> Bool? {
    var failures: [CallError] = []
    var found: [TableOwnership] = []
    var marked: Set<String> = []
    let clients = clients(http: http, skipsErrorRules: true)
    for client in clients {
      do {
        guard let ownership = try await TableOwnership(of: table, by: client) else { continue }
        if workload.namesTable { return false }
        if await ownership.isMarked() { marked.insert(client.region) }
        found.append(ownership)
      } catch {
        failures.append(error)
      }
    }
    if failures.count == clients.count, !workload.namesTable {
      throw LoadError("cannot tell whether the table \(table) exists: \(failures[0])")
    }
    guard !found.isEmpty else { return failures.count == clients.count ? false : nil }
    for ownership in found where marked.isDisjoint(with: ownership.regions) {
      guard await ownership.resembles(workload) else { return false }
    }
    return true
  }
}
