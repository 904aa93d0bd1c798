internal import Catalog
internal import DataAPI
internal import Items
internal import TableAPI

enum ListBackups {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: ListBackupsRequest = try ListBackupsRequest(body, exchange.service)
    exchange.declare(table: nil)
    exchange.refreshed { error in
      if let error { return exchange.fail(error) }
      let all: [Backup] = exchange.service.target.catalog.backups.compactMap(exchange.visible).filter(request.includes)
      let page: [BackupDescription] = all.prefix(request.pageCount).map {
        BackupDescription(backup: $0, service: exchange.service)
      }
      exchange.succeed(answer(page, isLast: page.count == all.count))
    }
  }

  private static func answer(_ page: [BackupDescription], isLast: Bool) -> [UInt8] {
    JSONWriter.answer { writer in
      writer.structures("BackupSummaries", page) { description, writer in
        description.writeTable(&writer)
        description.writeDetails(&writer)
      }
      if !isLast, let last: BackupDescription = page.last { writer.member("LastEvaluatedBackupArn", last.arn) }
    }
  }
}
