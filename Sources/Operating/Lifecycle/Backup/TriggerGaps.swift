internal import Restoring
package import Topology
internal import Triggers

/// The changes that triggers and Kinesis destinations may lack after a restore or a salvage. Neither brings streams back.
package struct TriggerGaps: Sendable {
  private struct Progress {
    let name: String
    let table: String
    let completeUntilMs: Int?
  }

  private static let advice = "Compare what it has made with the table"

  private var triggers: [Progress]
  private var regionsWithKinesis: [String]
  private let firstRegion: String

  /// Call it before the tables change. A trigger forgets its place when it turns to a new stream.
  package init(_ topology: Topology, in folder: DataFolder) {
    triggers = topology.triggers.map { name, service in
      Progress(
        name: name, table: service.table, completeUntilMs: service.completeUntilMs(in: folder.dataPath(of: name)))
    }
    regionsWithKinesis = topology.regionsWithKinesis
    firstRegion = topology.regions[0].name
  }

  package func only(in regions: [String]) -> TriggerGaps {
    var part = self
    if !regions.contains(firstRegion) { part.triggers = [] }
    part.regionsWithKinesis = regionsWithKinesis.filter(regions.contains)
    return part
  }

  /// - Parameters:
  ///   - hasNewTables: false if no table was restored. A table that the topology lacks can have a destination too.
  ///   - restoredTimeMs: nil for a table that was not restored.
  package func outcomes(hasNewTables: Bool = true, restoredTimeMs: (_ table: String) -> Int?) -> [StoreOutcome] {
    let gaps = triggers.compactMap { trigger in
      restoredTimeMs(trigger.table).map { Self.outcome(of: trigger, restoredMs: $0) }
    }
    return hasNewTables && !regionsWithKinesis.isEmpty ? gaps + [Self.kinesis] : gaps
  }

  private static func outcome(of trigger: Progress, restoredMs: Int) -> StoreOutcome {
    let end = BackupTime(milliseconds: restoredMs)
    let gap =
      switch trigger.completeUntilMs.map({ BackupTime(milliseconds: $0) }) {
      case nil:
        "it may lack changes of \(trigger.table) up to \(end); since when is unknown, as its state does not tell"
      case let start? where start <= end: "it may lack changes of \(trigger.table) from \(start) to \(end)"
      default: "it was sent all changes of \(trigger.table) up to \(end)"
      }
    return StoreOutcome(
      "trigger \(trigger.name)", .notCovered,
      "\(gap). Changes that it got and that the table no longer has are undone without an event. \(advice). "
        + "It goes on with new changes")
  }

  private static let kinesis = StoreOutcome(
    "kinesis", .notCovered,
    "the destinations of these tables are DISABLED. A consumer may lack their last changes, since an unknown time, or "
      + "have changes that are now undone. \(advice), and run: aws dynamodb enable-kinesis-streaming-destination "
      + "--table-name TABLE --stream-arn ARN")
}
