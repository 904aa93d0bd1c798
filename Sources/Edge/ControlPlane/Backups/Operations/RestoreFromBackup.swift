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
      _ = try backups.archive()
      let order: RestoreOrder = RestoreOrder(
        source: .backup(backup.id), table: arn.table, shownTimeMs: backup.createdAtMs)
      exchange.restore(order, into: try request.definition(target, from: backup.table, in: exchange.service.region))
    }
  }
}
