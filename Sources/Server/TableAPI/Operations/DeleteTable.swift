internal import Catalog
internal import Coordinator
package import DataAPI
internal import Environment
internal import Jobs

package enum DeleteTable {
  package static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let name = try NamedTableRequest.parse(body)
    exchange.declare(table: name)
    find(name, exchange)
  }

  private static func find(_ name: String, _ exchange: Exchange) {
    exchange.known(name, missing: .notFound(table: name)) { table in
      if exchange.service.transition(of: name) != nil {
        if case .allocation? = exchange.service.transition(of: name) { return exchange.fail(.indexesInUse) }
        guard table.status == .active else { return exchange.fail(.inUse(table: name, table.status)) }
        guard table.indexes.allSatisfy({ $0.status == .active }) else { return exchange.fail(.indexesInUse) }
      }
      if table.isStrong, !table.isLeavingQuorum { return exchange.fail(.onlyOneStrongReplica) }
      if !table.isStrong, table.actedAsSource(atMs: exchange.service.clock.wallTimeMs) {
        return exchange.fail(.actedAsSource)
      }
      let job: JobRecord? = table.fill.flatMap { JobRecord(named: $0.job, in: exchange.service.target.catalog) }
      if job?.kind == TransferKind.import.rawValue {
        cancelImport(into: table, name, exchange)
      } else {
        exchange.checkResidency(ofDeleted: table) { delete(name, exchange) }
      }
    }
  }

  /// The API has no other way to cancel an import. Its job ends when it finds the table gone.
  private static func cancelImport(into table: Table, _ name: String, _ exchange: Exchange) {
    exchange.service.target.submit(.abandon(table, atMs: exchange.service.clock.wallTimeMs)) { outcome in
      switch outcome {
      case .catalog(.table(let table)): exchange.succeed("TableDescription", table, showsSchema: false)
      case .catalog(.tableChanged): find(name, exchange)
      case .failed(let failure): exchange.fail(APIError(failure))
      default: delete(name, exchange)
      }
    }
  }

  private static func delete(_ name: String, _ exchange: Exchange) {
    exchange.service.target.submit(.deleteTable(name: name)) { outcome in
      switch outcome {
      case .catalog(.table(let table)):
        exchange.service.begin(.deletion, of: table)
        exchange.succeed("TableDescription", table, showsSchema: false)
      case .catalog(.tableNotFound): exchange.fail(.notFound(table: name))
      case .catalog(.tableInUse(let status)):
        exchange.fail(.inUse(table: name, status))
      case .catalog(.indexesInUse): exchange.fail(.indexesInUse)
      case .catalog(.deletionProtected): exchange.fail(.deletionProtected)
      case .failed(let failure): exchange.fail(APIError(failure))
      default: fatalError("DeleteTable ended with the outcome of another call.")
      }
    }
  }
}

extension APIError {
  static let indexesInUse = stillInUse("Cannot delete table while indexes are being created, updated, or deleted.")

  static func stillInUse(_ detail: String) -> APIError {
    APIError(.resourceInUse, "Attempt to change a resource which is still in use: \(detail)")
  }

  static let actedAsSource = APIError.validation(
    "Replica cannot be deleted because it has acted as a source region for new replica(s) being added to the table in "
      + "the last 24 hours.")

  static let deletionProtected = APIError.validation(
    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.")

  static func inUse(table name: String, _ status: TableStatus) -> APIError {
    switch status {
    case .creating: stillInUse("Table is being created: \(name)")
    case .updating, .active: stillInUse("Table: \(name) is in the process of being updated.")
    case .deleting: stillInUse("Table is being deleted: \(name)")
    }
  }
}
