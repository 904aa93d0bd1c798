internal import Catalog
package import DataAPI
internal import Environment

package enum UpdateTable {
  /// How long a new replica waits for the regions to forget an earlier one.
  private static let removalWait: (tries: Int, delayMs: Int64) = (100, 50)
  private static let indexWait: (tries: Int, delayMs: Int64) = (200, 20)

  package static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request = try TableUpdateRequest.parse(body)
    let name = try request.check()
    exchange.declare(RequestedAccess.toUpdate(name, by: request))
    guard let region: String = request.replicaUpdates?.first?.create?.region else {
      return alter(name, request, exchange)
    }
    prepareReplica(in: region, of: name, exchange) { alter(name, request, exchange) }
  }

  /// Calls `body` when the table can get a replica in that region.
  /// Clients no longer see a replica that was given up, but the regions need a moment to forget it.
  private static func prepareReplica(
    in region: String, of name: String, tries: Int = 0, _ exchange: Exchange, _ body: @escaping () -> Void
  ) {
    exchange.known(name, missing: .notFound(table: name)) { table in
      guard table.replicas.contains(where: { $0.region == region && $0.status == .deleting }),
        tries < removalWait.tries, let timer: (Int64, @escaping () -> Void) -> Void = exchange.service.timer
      else {
        return exchange.checkResidency(ofSource: table) { exchange.checkSpelling(of: table, for: region, then: body) }
      }
      timer(removalWait.delayMs) { prepareReplica(in: region, of: name, tries: tries + 1, exchange, body) }
    }
  }

  private static func alter(_ name: String, _ request: TableUpdateRequest, _ exchange: Exchange) {
    var earlier: TableDefinition?
    exchange.alter(name, missing: .notFound(table: name)) { (table) throws(APIError) in
      if exchange.service.transition(of: name) == .throughput { throw request.refusalDuringThroughputChange(of: name) }
      try request.vectorUpdates?.first?.checkNoAllocation(in: table)
      guard table.status == .active else { throw .inUse(table: name, table.status) }
      if request.billingMode == "PROVISIONED", request.changeCount == 1, table.definition.billingMode == .provisioned {
        throw .noThroughput
      }
      earlier = table.definition
      let leaving = DisassociationChange(
        request: request, table: table, region: exchange.service.region, nowMs: exchange.service.clock.wallTimeMs)
      if let definition = try leaving.definition() { return definition }
      var updated = try TableUpdate(request, of: table, in: exchange.service.replicaPlaces).definition
      updated.overrideClasses(by: request, in: exchange.service.region, atMs: exchange.service.clock.wallTimeMs)
      let definition = try TableScaling(updated, in: exchange.service.region, nowMs: exchange.service.clock.wallTimeMs)
        .following(request, since: table.definition)
      try TableQuotas(service: exchange.service).check(definition, after: table.definition)
      return definition
    } done: { table in
      let added = table.definition.indexes.map(\.name).filter { name in
        earlier?.indexes.contains { $0.name == name } == false
      }
      if earlier?.throughput != table.definition.throughput { exchange.service.begin(.throughput, of: table) }
      if let index = added.first {
        exchange.service.begin(request.vectorUpdates == nil ? .newIndex(index) : .allocation(index), of: table)
      }
      awaitIndexes(added, of: name, exchange) { exchange.succeedWithSizes("TableDescription", table, earlier: earlier) }
    }
  }

  /// The change is made, so `body` also runs if the wait fails.
  private static func awaitIndexes(
    _ added: [String], of name: String, tries: Int = 0, _ exchange: Exchange, _ body: @escaping () -> Void
  ) {
    let service = exchange.service
    guard service.awaitsNewIndexes, !added.isEmpty, tries < indexWait.tries, let timer = service.timer else {
      return body()
    }
    exchange.refreshed { error in
      guard error == nil, let table = service.anyTable(name)?.table,
        table.status == .updating || added.contains(where: { table.index(named: $0)?.status == .creating })
      else { return body() }
      timer(indexWait.delayMs) { awaitIndexes(added, of: name, tries: tries + 1, exchange, body) }
    }
  }
}

extension TableUpdateRequest {
  fileprivate func refusalDuringThroughputChange(of name: String) -> APIError {
    let reason = "while table IOPS are being updated. Table: \(name)"
    if stream != nil { return .stillInUse("Can't enable or disable stream \(reason)") }
    return indexUpdates?.contains { $0.update == nil } == true
      ? .stillInUse("Can't create or delete indexes \(reason)")
      : .stillInUse("Table IOPS are currently being updated. Table: \(name)")
  }
}
