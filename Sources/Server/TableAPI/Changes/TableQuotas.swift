internal import Catalog
internal import DataAPI
internal import Dates
internal import Environment
internal import Items

/// The default quotas of an AWS account on a table's throughput and class. `gantry local` only warns of them.
struct TableQuotas {
  private static let freeDecreases: UInt64 = 4
  private static let decreaseIntervalMs: UInt64 = 3_600_000
  private static let classPeriodMs = 30 * ThroughputHistory.dayMs

  let service: Service

  /// - Parameter old: nil for a new table.
  func check(_ new: TableDefinition, after old: TableDefinition? = nil) throws(APIError) {
    for index in new.tableAndIndexes {
      guard let units = new.units(of: index), units != old?.units(of: index) else { continue }
      try check(units, after: old?.units(of: index), of: index)
      if let old, old.units(of: index)?.exceeds(units) == true { try checkDecrease(after: old[historyOf: index]) }
    }
    guard let old, old.tableClass != new.tableClass, let previousMs = old.classChangesMs?.previous, previousMs > 0,
      service.clock.wallTimeMs < previousMs + Self.classPeriodMs
    else { return }
    try refuse(
      "a third change of a table's class in 30 days",
      "Subscriber limit exceeded: Updates to TableClass are limited to 2 times in 30 day(s).")
  }

  /// A stored table may have more units than the quota allows. It may keep or lower them.
  private func check(_ new: Throughput, after old: Throughput?, of index: String?) throws(APIError) {
    let (place, kind) = index.map { (" for index \($0)", "index") } ?? ("", "table")
    let figures = [(new.readUnits, old?.readUnits, "Read"), (new.writeUnits, old?.writeUnits, "Write")]
    for (units, oldUnits, name) in figures where units > ThroughputQuota.unitsMax && units > oldUnits ?? 0 {
      try refuse(
        "more than \(ThroughputQuota.unitsMax) capacity units for a table or index",
        "The requested \(name)CapacityUnits\(place), \(units), is above the per \(kind) maximum for the account in "
          + "\(service.region). Per table maximum: \(ThroughputQuota.unitsMax). Refer to the Amazon DynamoDB "
          + "Developer Guide for current limits and how to request higher limits.")
    }
  }

  private func checkDecrease(after history: ThroughputHistory) throws(APIError) {
    let (nowMs, dayMs) = (service.clock.wallTimeMs, ThroughputHistory.dayMs)
    guard history.decreases >= Self.freeDecreases, let lastMs = history.decreasedAtMs else { return }
    let nextMs = min(lastMs + Self.decreaseIntervalMs, lastMs - lastMs % dayMs + dayMs)
    guard nowMs < nextMs else { return }
    try refuse(
      "more than one decrease of throughput an hour, after the first four of a day",
      "Subscriber limit exceeded: Provisioned throughput decreases are limited within a given UTC day. After the first 4 "
        + "decreases, each subsequent decrease in the same UTC day can be performed at most once every 3600 seconds. "
        + "Number of decreases today: \(history.decreases). Last decrease at \(CalendarTime(ms: lastMs).iso). "
        + "Next decrease can be made at \(CalendarTime(ms: nextMs).iso)")
  }

  private func refuse(_ breach: String, _ message: String) throws(APIError) {
    if service.enforcesQuotas { throw APIError(.limitExceeded, message) }
    service.warnOnce("DynamoDB's default quotas refuse \(breach)")
  }
}
