package import Losses
package import Restoring

/// What a restore and a salvage of one region would each lose, and which of them is better.
package struct SourceComparison: Sendable {
  /// Nil if the region's survivors or its archive cannot be read.
  package typealias Reader = @Sendable (_ region: String) -> SourceComparison?

  /// The changes of some tables that only one source has.
  package struct Surplus: Sendable {
    let tables: [String]
    let end: BackupTime

    package init(tables: Set<String>, until end: BackupTime) {
      self.tables = tables.sorted()
      self.end = end
    }

    fileprivate var text: String { "changes of \(tables.joined(separator: ", ")) up to \(end)" }
  }

  private let archive: Surplus
  private let survivors: Surplus
  /// Global tables. The survivors may have writes of them that reached neither the archive nor another region.
  private let uncompared: [String]
  /// What the commands in its advice need to reach the cluster, with a leading blank.
  package var dataFlag = ""

  package init(archive: Surplus, survivors: Surplus, uncompared: [String]) {
    self.archive = archive
    self.survivors = survivors
    self.uncompared = uncompared
  }

  /// Follows "the data of n1".
  var survivorsText: String {
    let state =
      survivors.tables.isEmpty
      ? "which has no change of a table that the archive lacks" : "with \(survivors.text) that the archive lacks"
    guard !uncompared.isEmpty else { return state }
    return survivors.tables.isEmpty ? "which may have \(unsentText)" : "\(state), and perhaps \(unsentText)"
  }

  private var unsentText: String {
    "unsent writes of \(uncompared.joined(separator: ", ")) (global tables are not compared; "
      + "a salvage keeps them as NAME.salvaged)"
  }

  /// Nil if the survivors have all that the archive has.
  package func salvageLoss(isAccepted: Bool) -> Loss? {
    guard !archive.tables.isEmpty else { return nil }
    let exception = uncompared.isEmpty ? "" : ", except for any \(unsentText)"
    let advice =
      survivors.tables.isEmpty
      ? "the archive has all that the survivors have\(exception), so run `gantry cluster restore --discard-nodes\(dataFlag)`. "
        + "To salvage anyway, add --ignore-archive"
      : "a restore would lose \(survivors.text). \(keepingBoth)"
    return Loss(.forget, "\(archive.text) that only the archive has", isAccepted ? .named : .lastCopy(advice: advice))
  }

  /// - Parameter flags: those that let the restore go on.
  func restoreAdvice(_ flags: String) -> String {
    let scope = uncompared.isEmpty ? "" : " for the other tables"
    if archive.tables.isEmpty {
      return
        "that data has all that the archive has\(scope), so run `gantry cluster salvage\(dataFlag)`. "
        + "To give it up, add \(flags)"
    }
    let way =
      survivors.tables.isEmpty ? "The archive is better\(scope), so" : "\(keepingBoth). To use only the archive,"
    return "a salvage would lose \(archive.text). \(way) add \(flags)"
  }

  private var keepingBoth: String {
    "To keep both, run `gantry cluster salvage --ignore-archive\(dataFlag)`, and then `gantry backup restore "
      + "--time \(archive.end.exact)\(dataFlag)` for each table that is newer in the archive. Before that, create such "
      + "a table if it is missing, and switch its recovery on"
  }
}
