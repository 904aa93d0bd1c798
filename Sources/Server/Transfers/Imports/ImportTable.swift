internal import Catalog
internal import DataAPI
internal import Items
internal import Jobs
internal import TableAPI

enum ImportTable {
  private static let conflict: APIError = APIError(
    .importConflict, "Import conflict: Duplicate request detected with conflicting parameters")

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ transfers: TransferService, _ exchange: Exchange)
    throws(APIError)
  {
    let asked: JSONValue = try TransferOrder.asked(body)
    let request: ImportRequest = try ImportRequest(asked)
    let table: TableDefinition = try request.check(in: exchange.service.region)
    exchange.declare(table: table.name)
    exchange.transfers(.import) { (known) throws(APIError) in
      // The service compares only the table, and forgets the token once the table is there.
      if let same: Transfer = try exchange.repeated(
        asked, among: known, conflict: conflict,
        compared: {
          $0["TableCreationParameters"]?["TableName"]
        })
      {
        guard same.record.status == .completed, exchange.service.anyTable(table.name) != nil else {
          return ImportDescription.answer(same, exchange)
        }
        throw APIError(.resourceInUse, "Table already exists: \(table.name)")
      }
      try transfers.check(request.source)
      let order: TransferOrder = TransferOrder(asked: asked, region: exchange.service.region, table: table.name)
      exchange.start(.import, order, after: known, filling: table, conflict: conflict) {
        ImportDescription.answer($0, exchange)
      }
    }
  }
}
