internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Environment
internal import Items
internal import Messages
internal import TableAPI

/// DescribeContinuousBackups and UpdateContinuousBackups. Backups as such are on for every table, as in the service.
///
/// A region without an archive keeps the setting, as earlier releases did, and shows no restorable times.
enum ContinuousBackups {
  static let daysDefault: UInt8 = 35

  static func describe(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange)
    throws(APIError)
  {
    let name: String = try NamedTableRequest.parse(body)
    exchange.declare(table: name)
    exchange.known(name, missing: .missingForBackups(name)) { answer($0, wait: .nothing, backups, exchange) }
  }

  static func update(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange)
    throws(APIError)
  {
    let request: ContinuousBackupsRequest = try ContinuousBackupsRequest.parse(body)
    exchange.declare(table: request.table)
    let missing = APIError.missingForBackups(request.table)
    exchange.known(request.table, missing: missing) { table in
      if table.status == .creating, table.fill == nil {
        exchange.fail(missing)
      } else if !request.isEnabled, exchange.service.backsUp, !table.replicas.isEmpty {
        exempt(table, exchange) { change(request, backups, exchange) }
      } else {
        change(request, backups, exchange)
      }
    }
  }

  private static func exempt(_ replica: Table, _ exchange: Exchange, then done: @escaping () -> Void) {
    let marks = RecoveryMarks(catalog: exchange.service.target.catalog)
    exchange.service.target.submit(.putRecords(marks.exempting(replica))) { outcome in
      switch outcome {
      case .catalog(.done): done()
      case .failed(let failure): exchange.fail(APIError(failure))
      default: exchange.fail(APIError(.internalServer, "The catalog has no room to note that recovery stays off."))
      }
    }
  }

  private static func change(_ request: ContinuousBackupsRequest, _ backups: BackupService, _ exchange: Exchange) {
    let now: UInt64 = exchange.service.clock.wallTimeMs
    exchange.alter(request.table, missing: .missingForBackups(request.table)) { table in
      var definition: TableDefinition = table.definition
      let current: PointInTimeRecovery? = definition.pointInTimeRecovery
      let days: UInt8 = request.days.map { UInt8($0) } ?? current?.days ?? daysDefault
      definition.pointInTimeRecovery =
        request.isEnabled ? PointInTimeRecovery(enabledAtMs: current?.enabledAtMs ?? now, days: days) : nil
      return definition
    } done: {
      answer($0, wait: .stored, backups, exchange)
    }
  }

  /// The setting holds whether or not the archiver answers, so a failure only leaves the times out.
  private static func answer(_ table: Table, wait: ArchiveWait, _ backups: BackupService, _ exchange: Exchange) {
    let recovery: PointInTimeRecovery? = table.definition.pointInTimeRecovery
    guard let recovery, backups.hasArchive else {
      return exchange.succeed(body(recovery, nil))
    }
    exchange.askArchive(table, wait: wait) { result in
      let period: ArchivePeriod? = try? result.get()
      let nowMs: UInt64 = exchange.service.clock.wallTimeMs
      exchange.succeed(body(recovery, period.map { RestorableTimes($0, recovery, nowMs: nowMs) }))
    }
  }

  private static func body(_ recovery: PointInTimeRecovery?, _ times: RestorableTimes?) -> [UInt8] {
    JSONWriter.answer {
      $0.structure("ContinuousBackupsDescription") { writer in
        writer.member("ContinuousBackupsStatus", "ENABLED")
        writer.structure("PointInTimeRecoveryDescription") { writer in
          writer.member("PointInTimeRecoveryStatus", recovery == nil ? "DISABLED" : "ENABLED")
          writer.whole("RecoveryPeriodInDays", recovery.map { UInt64($0.days) })
          writer.moment("EarliestRestorableDateTime", times?.earliestMs)
          writer.moment("LatestRestorableDateTime", times?.latestMs)
        }
      }
    }
  }
}
