internal import Archive
internal import Catalog
internal import DataAPI
internal import TableAPI

enum RestoreFromBackup {
  /// A backup's cut follows its request at once, unless a shard has no leader or a leader loses the cut.
  private static let usualDelayMs: UInt64 = 1_000

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ backups: BackupService, _ exchange: Exchange) throws(APIError) {
    var request: RestoreRequest = try RestoreRequest.parse(body)
    request.sourceName = nil
    let arn: BackupARN = try BackupARN(request.backupARN)
    let target: String = try request.checkModel(exchange.operation)
    try request.checkRegion(arn.region, exchange.service)
    try arn.check(in: exchange.service)
    exchange.declare([arn.access(exchange.operation)] + RequestedAccess.toRestore(into: target, by: exchange.operation))
    exchange.known(arn) { [request] (backup) throws(APIError) in
      guard backup.status == .available else { throw arn.inUse("created") }
      let archive: Archive = try backups.archive()
      let new: TableDefinition = try request.definition(target, from: backup.table, in: exchange.service.region)
      exchange.offLoop {
        try archive.point(ofBackup: backup.id)
      } then: { point in
        let shownMs: UInt64 = point.timeMs > backup.createdAtMs + usualDelayMs ? point.timeMs : backup.createdAtMs
        exchange.restore(
          RestoreOrder(point: point.token, backup: backup.id, table: arn.table, shownTimeMs: shownMs), into: new)
      }
    }
  }
}
