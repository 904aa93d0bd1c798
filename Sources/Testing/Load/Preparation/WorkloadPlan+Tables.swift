internal import Client
package import Losses
internal import Settings

/// The tables that a load will use, as far as they exist.
package struct TableChoice {
  /// What the load would overwrite.
  package var losses: [Loss] = []
  /// For the user, if the workload has left its usual tables.
  package var notice: String?
}

extension WorkloadPlan {
  private struct FoundTable {
    let name: String
    /// A load has made it.
    let isOwn: Bool
  }

  private static let otherNamesMax = 5

  /// Moves a built-in workload away from tables that may be a user's. Changes nothing at the service.
  ///
  /// - Parameters:
  ///   - prepares: whether rows are put before the operations. Otherwise other tables must exist already.
  ///   - mayMove: false keeps the workload on its usual tables.
  ///   - unnamed: the verdict on a user's table that the workload's settings do not name.
  package mutating func chooseTables(prepares: Bool, mayMove: Bool = true, unnamed: (String) -> Loss.Reason)
    async throws(LoadError) -> TableChoice
  {
    let writes = workload.mayWrite || (prepares && workload.rowBatchCount > 0)
    let isMovable = mayMove && Workload.builtInNames.contains(workload.name) && !workload.namesTable
    guard writes || isMovable else { return TableChoice() }
    // A load that only reads needs no right to look at its tables.
    var found = writes ? try await foundTables() : (try? await foundTables()) ?? []
    var choice = TableChoice()
    if isMovable, !found.allSatisfy(\.isOwn), let other = try? await onOtherTables(mustExist: !prepares) {
      choice.notice = "the table \(tableList) may be yours, so this load uses \(other.plan.tableList)"
      self = other.plan
      found = other.found
    }
    for table in found where writes {
      let reason = workload.namesTable ? .named : table.isOwn ? .own : unnamed(table.name)
      choice.losses.append(Loss(.overwrite, "items of the table \(table.name) with made-up ones", reason))
    }
    return choice
  }

  private var tableList: String { workload.tables.map(\.name).joined(separator: ", ") }

  private func onOtherTables(mustExist: Bool) async throws -> (plan: WorkloadPlan, found: [FoundTable])? {
    for number in 1...Self.otherNamesMax {
      let word = number == 1 ? "load" : "load\(number)"
      let override = workload.hasTemplates ? "tablePrefix=\(word)_" : "table=\(workload.tables[0].name)-\(word)"
      var moved = self
      moved.workload = try Workload.load(workload.name, overrides: workload.overrides + [override])
      moved.workload.namesTable = false
      let found = try await moved.foundTables()
      if found.allSatisfy(\.isOwn), !mustExist || !found.isEmpty { return (moved, found) }
    }
    return nil
  }

  private func foundTables() async throws(LoadError) -> [FoundTable] {
    try await HTTPClient.during { (http) async throws(LoadError) in
      var found: [FoundTable] = []
      for name in workload.tables.map(\.name) {
        if let isOwn = try await isOwn(name, http) { found.append(FoundTable(name: name, isOwn: isOwn)) }
      }
      return found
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
