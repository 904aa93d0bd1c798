internal import Catalog
internal import DataAPI
internal import Environment

enum DescribeBackup {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let arn: BackupARN = try BackupARN.parse(body, exchange.service)
    exchange.declare([arn.access(exchange.operation)])
    exchange.known(arn) { exchange.succeed(BackupDescription(backup: $0, service: exchange.service).answer) }
  }
}

extension Exchange {
  /// The newest state of a backup, with the client's name for its table.
  func known(_ arn: BackupARN, _ body: @escaping (Backup) throws(APIError) -> Void) {
    refreshed { [self] error in
      if let error { return fail(error) }
      guard service.isOwn(region: arn.region),
        let backup: Backup = service.target.catalog.backup(arn.id).flatMap(visible),
        backup.table.name == arn.table
      else { return fail(arn.notFound) }
      attempt { () throws(APIError) in try body(backup) }
    }
  }

  /// Nil if the backup has expired, or belongs to another access key.
  func visible(_ stored: Backup) -> Backup? {
    guard let name: String = service.target.shownName(stored.table.name),
      service.clock.wallTimeMs < stored.expiresAtMs ?? .max
    else { return nil }
    var backup: Backup = stored
    backup.table.definition.name = name
    return backup
  }
}
