internal import Catalog
internal import Coordinator
package import DataAPI
internal import Environment
internal import Policies

package enum CreateTable {
  package static func run(_ body: UnsafeBufferPointer<UInt8>, _ policies: ResourcePolicies, _ exchange: Exchange)
    throws(APIError)
  {
    let request: TableRequest = try TableRequest.parse(body)
    var definition: TableDefinition = try request.definition(in: exchange.service.region)
    let policy = try request.resourcePolicy.map { (text) throws(APIError) in
      try ResourcePolicyRequest.proposed(text)
    }
    if let policy { definition.details.policies = [try ResourcePolicies.attached(policy, in: exchange.service)] }
    exchange.declare(RequestedAccess.toCreate(definition))
    try exchange.authorize()
    try TableQuotas(service: exchange.service).check(definition)
    if exchange.service.transition(of: definition.name) == .creation { throw .inUse(table: definition.name, .creating) }
    if exchange.service.transition(of: definition.name) == .deletion {
      throw APIError(.resourceInUse, "Table already exists: \(definition.name)")
    }
    definition = exchange.service.withDefaultRecovery(definition)
    exchange.create(definition, uniqueID: TableIdentity.make(in: exchange.service.region)) { table in
      exchange.service.begin(.creation, of: table)
      if let policy { policies.noteStored(policy, table: table.name) }
      exchange.succeed("TableDescription", table)
    }
  }
}

extension Exchange {
  /// - Parameter exists: the answer if the name is taken; nil: that of CreateTable.
  func create(
    _ definition: TableDefinition, uniqueID: [UInt8], exists: APIError? = nil, done: @escaping (Table) -> Void
  ) {
    let name: String = definition.name
    service.target.submit(.createTable(definition, createdAtMs: service.clock.wallTimeMs, uniqueID: uniqueID)) {
      [self] outcome in
      switch outcome {
      case .catalog(.table(let table)): done(table)
      case .catalog(.tableExists), .catalog(.tableInUse):
        fail(exists ?? APIError(.resourceInUse, "Table already exists: \(name)"))
      case .catalog(.residencyForbids(let attribute)): fail(.withheld(attribute, table: name))
      case .catalog(.tooManyTables):
        fail(APIError(.limitExceeded, "Subscriber limit exceeded: There is a limit of \(Catalog.tablesMax) tables"))
      case .failed(let failure): fail(APIError(failure))
      default: fatalError("CreateTable ended with the outcome of another call.")
      }
    }
  }
}
