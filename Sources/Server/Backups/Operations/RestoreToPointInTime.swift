internal import Archive
internal import Catalog
internal import DataAPI
internal import Environment
internal import Messages
internal import TableAPI

enum RestoreToPointInTime {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    let request: RestoreRequest = try RestoreRequest.parse(body)
    let source: String = try sourceName(of: request, exchange.service)
    let target: String = try request.checkModel(exchange.operation)
    try checkChoices(request)
    exchange.declare(
      [RequestedAccess(exchange.operation.rawValue, table: source)]
        + RequestedAccess.toRestore(into: target, by: exchange.operation))
    exchange.known(source, missing: .missingForBackups(source)) { table in
      exchange.attempt { () throws(APIError) in
        try checkSource(table, request)
        let archive: Archive = try backups.archive()
        let new: TableDefinition = try request.definition(target, from: table, in: exchange.service.region)
        guard let askedMs = request.timeMs, askedMs < table.createdAtMs else {
          return start(request, from: table, in: archive, into: new, exchange)
        }
        let (name, nowMs) = (exchange.service.target.storedName(source), exchange.service.clock.wallTimeMs)
        exchange.offLoop {
          try archive.earlierPeriods(of: table, storedAs: name, nowMs: nowMs)
        } then: { periods in
          for (id, times) in periods {
            guard let atMs = times.archiveTime(for: askedMs) else { continue }
            return restore((id, atMs, UInt64(askedMs)), of: table, in: archive, into: new, exchange)
          }
          guard periods.isEmpty || askedMs / 1_000 == table.createdAtMs / 1_000 else {
            return exchange.fail(outside(periods.map(\.1)))
          }
          start(request, from: table, in: archive, into: new, exchange)
        }
      }
    }
  }

  /// It waits for a new cut, so the latest restorable time holds every write that was acknowledged before.
  private static func start(
    _ request: RestoreRequest, from table: Table, in archive: Archive, into new: TableDefinition, _ exchange: Exchange
  ) {
    exchange.askArchive(table, wait: .stored) { result in
      exchange.attempt { () throws(APIError) in
        let chosen: Moment = try moment(request, table, try result.get(), exchange.service)
        restore(chosen, of: table, in: archive, into: new, exchange)
      }
    }
  }

  private static func restore(
    _ chosen: Moment, of table: Table, in archive: Archive, into new: TableDefinition, _ exchange: Exchange
  ) {
    exchange.offLoop {
      try archive.servedMoment(of: chosen.archive, atMs: chosen.atMs) { APIError(.invalidRestoreTime, $0) }
    } then: { served in
      let shownMs: UInt64 = min(chosen.shownMs, served.reachedMs)
      exchange.restore(RestoreOrder(point: served.point.token, table: table.name, shownTimeMs: shownMs), into: new)
    }
  }

  private static func outside(_ periods: [RestorableTimes]) -> APIError {
    let texts = periods.map { "from \(RequestTime.text($0.earliestMs)) to \(RequestTime.text($0.latestMs))" }
    return APIError(
      .invalidRestoreTime,
      "Before the cluster was restored, the archive has the table only \(texts.joined(separator: " and ")).")
  }

  private typealias Moment = (archive: ArchiveID, atMs: UInt64, shownMs: UInt64)

  private static func moment(_ request: RestoreRequest, _ table: Table, _ period: ArchivePeriod?, _ service: Service)
    throws(APIError) -> Moment
  {
    if period == nil, table.archive?.restorableSinceMs != nil {
      throw APIError(.serviceUnavailable, "The nodes cannot read the archive of table '\(table.name)' now. Retry.")
    }
    guard let period, let recovery: PointInTimeRecovery = table.definition.pointInTimeRecovery,
      let archive: ArchiveID = (table.archive ?? service.target.catalog.table(table.id)?.archive)?.id
    else {
      throw APIError(
        .recoveryUnavailable,
        "The first copy of table '\(table.name)' is still being written to the archive. Try again.")
    }
    let times: RestorableTimes = RestorableTimes(period, recovery, nowMs: service.clock.wallTimeMs)
    if period.isBehind, request.timeMs ?? .max > times.latestMs { throw behind(table.name, times) }
    let askedMs: Int64 = request.timeMs ?? Int64(clamping: times.latestMs)
    guard let atMs: UInt64 = times.archiveTime(for: askedMs) else {
      throw APIError(
        .invalidRestoreTime,
        "RestoreDateTime '\(RequestTime.text(askedMs))' must be within EarliestRestorableDateTime "
          + "'\(RequestTime.text(times.earliestMs))' and LatestRestorableDateTime '\(RequestTime.text(times.latestMs))' "
          + "for table '\(table.name)'")
    }
    return (archive, atMs, UInt64(askedMs))
  }

  /// The latest time must not silently be an old one.
  private static func behind(_ table: String, _ times: RestorableTimes) -> APIError {
    APIError(
      .serviceUnavailable,
      "The archive of table '\(table)' is behind: a shard has no leader, the nodes cannot write to it, or their clocks "
        + "disagree. Retry, or give a RestoreDateTime up to \(RequestTime.text(times.latestMs)).")
  }

  private static func checkChoices(_ request: RestoreRequest) throws(APIError) {
    if request.sourceName != nil, request.sourceARN != nil {
      throw .invalidRequest("Must provide exactly one of: sourceTableArn, sourceTableName")
    }
    guard request.usesLatest, request.timeMs != nil else { return }
    throw .invalidRequest(
      "Both RestoreDateTime and UseLatestRestorableTime cannot be set for point-in-time restore request. Please specify "
        + "either RestoreDateTime time or UseLatestRestorableTime")
  }

  private static func checkSource(_ table: Table, _ request: RestoreRequest) throws(APIError) {
    guard request.usesLatest || request.timeMs != nil else {
      throw .invalidRequest("Either one of RestoreDateTime or UseLatestRestorableTime must be specified, but not both")
    }
    guard table.definition.pointInTimeRecovery != nil else {
      throw APIError(.recoveryUnavailable, "Point in time recovery is not enabled for table '\(table.name)'")
    }
    guard table.status == .active || table.status == .updating else { throw .busy(table) }
  }

  private static func sourceName(of request: RestoreRequest, _ service: Service) throws(APIError) -> String {
    if let arn: String = request.sourceARN { return try name(in: arn, request, service) }
    guard let name: String = request.sourceName else { throw RestoreRequest.nameMissing }
    guard (3...255).contains(name.utf16.count) else {
      throw .validation("TableName must be at least 3 characters long and at most 255 characters long")
    }
    return name
  }

  private static func name(in arn: String, _ request: RestoreRequest, _ service: Service) throws(APIError) -> String {
    guard arn.hasPrefix("arn:") else { throw .invalid("ARNs must start with 'arn:': \(arn)") }
    let fields: [Substring] = arn.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    if fields[1].isEmpty { throw .invalid("Partition must be non-empty: \(arn)") }
    guard fields.count == 6, fields[1] == "aws", fields[2] == "dynamodb" else {
      throw .invalid("Invalid resource Arn: \(arn)")
    }
    guard fields[5].hasPrefix("table/") else { throw .invalid("sourceTableArn is not a valid ARN") }
    let name: Substring = fields[5].dropFirst("table/".count)
    guard TableName.isValid(name) else { throw .invalidRequest("Invalid TableArn: Invalid Table ARN") }
    guard fields[4] == Service.account else {
      throw .validation("This action is only supported by accounts that match the resource owner’s account.")
    }
    try request.checkRegion(String(fields[3]), service)
    return String(name)
  }
}
