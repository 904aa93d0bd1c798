internal import Archive
internal import Catalog
internal import Edge

enum RestoreFromBackup {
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
        try archive.point(ofBackup: backup.id).token
      } then: { point in
        exchange.restore(
          RestoreOrder(point: point, backup: backup.id, table: arn.table, shownTimeMs: backup.createdAtMs), into: new)
      }
    }
  }
}
