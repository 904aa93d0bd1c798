internal import Catalog
internal import DataAPI
internal import Items
internal import Jobs
internal import Messages
internal import TableAPI

extension Exchange {
  /// Makes the table, starts the job that fills it, and answers with the table.
  func restore(_ order: RestoreOrder, into definition: TableDefinition) {
    let name: String = definition.name
    let existing: Table? = service.anyTable(name)?.table
    if let existing, existing.status == .creating || existing.status == .deleting { return fail(.busy(existing)) }
    let exists: APIError = APIError(.tableAlreadyExists, "Table already exists: \(name)")
    let id: String = String(UInt64.random(in: .min ... .max), radix: 16)
    startJob(kind: RestoreJob.kind, id: id, request: order.encode(), filling: definition, exists: exists) {
      [self] job in
      let table: Table = Table(
        id: service.anyTable(name)?.id ?? .init(0), definition: definition, status: .creating,
        createdAtMs: service.anyTable(name)?.table.createdAtMs ?? job.startedAtMs, uniqueID: job.table?.uniqueID ?? [])
      succeed("TableDescription", table, restore: order)
    }
  }

}

extension RequestedAccess {
  /// A restored table has no resource policy, so its maker must be allowed to use all of its items.
  static func toRestore(into table: String, by operation: OperationName) -> [RequestedAccess] {
    [operation.rawValue, "Query", "Scan", "GetItem", "PutItem", "UpdateItem", "DeleteItem", "BatchWriteItem"]
      .map { RequestedAccess($0, table: table) }
  }
}
