internal import Losses
internal import Settings

extension WorkloadPlan {
  private static let otherNamesMax = 5

  /// Moves a built-in workload away from tables that may be a user's. Changes nothing at the service.
  ///
  /// - Parameter prepares: false: the other tables must exist already.
  /// - Returns: what to tell the user; nil if the workload stays where it is.
  package mutating func avoidTakenTables(prepares: Bool) async throws -> String? {
    guard Workload.builtInNames.contains(workload.name), !workload.namesTable, try await reasons().contains(Self.taken)
    else { return nil }
    let usual = workload.tables.map(\.name)
    for number in 1...Self.otherNamesMax {
      let word = number == 1 ? "load" : "load\(number)"
      let override = workload.hasTemplates ? "tablePrefix=\(word)_" : "table=\(usual[0])-\(word)"
      var moved = self
      moved.workload = try Workload.load(workload.name, overrides: workload.overrides + [override])
      moved.workload.namesTable = false
      let reasons = try await moved.reasons()
      guard !reasons.contains(Self.taken), prepares || !reasons.isEmpty else { continue }
      self = moved
      return "the table \(usual.joined(separator: ", ")) may be yours, so this load uses "
        + workload.tables.map(\.name).joined(separator: ", ")
    }
    return nil
  }

  private static let taken = Loss.Reason.lastCopy(advice: "")

  private func reasons() async throws(LoadError) -> [Loss.Reason] {
    try await losses(prepares: true) { _ in Self.taken }.map(\.reason)
  }
}
