import Catalog
import Coordinator
import Environment
import HTTPServer
import Items
import Messages
import Telemetry
import Testing

@testable import Access
@testable import DataAPI
@testable import Runtime

struct PermissionTests {
  /// Allows only the first check.
  private final class CountingWarden: AccessWarden {
    var allowed = 1
    var leadingKeys: [String] = []

    func check(_ accesses: [RequestedAccess]) throws(APIError) {
      leadingKeys += accesses.flatMap { $0.values(of: "dynamodb:leadingkeys") }
      allowed -= 1
      if allowed < 0 { throw APIError(.accessDenied, "refused") }
    }

    func noteReturned(_ items: [EncodedItem], of table: TableHandle) {}
  }

  private func answer(_ target: CannedTarget, _ warden: CountingWarden, _ run: (Exchange) throws -> Void) throws
    -> String
  {
    var registry = MetricRegistry()
    let service = Service(
      target: target, controlPlane: ControlDispatcher(), clock: ManualClock(), region: "r",
      metrics: EdgeMetrics(in: &registry)
    ) { $0() }
    var text = ""
    let exchange = Exchange(service: service, operation: .putItem, receivedAt: .zero) {
      text += String(decoding: $0.body, as: UTF8.self)
    }
    exchange.warden = warden
    try run(exchange)
    target.drain()
    return text
  }

  @Test func anOperationThatDeclaresNothingIsRefused() throws {
    let target = CannedTarget.altering()
    #expect(try answer(target, CountingWarden()) { $0.succeed([]) }.contains("AccessDenied"))
    let text = try answer(target, CountingWarden()) { exchange in
      exchange.perform(on: "single", build: { _ in .refreshCatalog }, done: { _, _ in }, failed: exchange.fail)
    }
    #expect(text.contains("AccessDenied") && target.calls.isEmpty)
  }

  @Test func aTableThatWasMadeAnewIsCheckedByItsNewKey() throws {
    var newer = Catalog.sample()
    let old = try #require(newer.table(named: "single"))
    let key = KeyAttribute(name: Array("id".utf8), type: .number)
    let definition = TableDefinition(name: "single", key: KeySchema(partition: key), attributes: [key])
    _ = newer.apply(.deleteTable(name: "single"))
    _ = newer.apply(.forget(old.id))
    _ = newer.apply(.createTable(definition, createdAtMs: 1, uniqueID: Array(1...16)))
    let target = CannedTarget(.sample()) { if case .refreshCatalog = $0 { .refreshed } else { .failed(.unknownTable) } }
    target.afterEach = { [unowned target] _ in target.catalog = newer }
    let warden = CountingWarden()
    let request = ItemRequest(tableName: "single", item: try item(#"{"PK":{"S":"a"},"id":{"N":"08.0"}}"#))
    #expect(try answer(target, warden) { try PutItem.run(request, $0) }.contains("refused"))
    #expect(warden.leadingKeys == ["a", "8"])
  }

  @Test func aCommandKeepsItsResourcePolicy() throws {
    var definition = try #require(Catalog.sample().table(named: "single")).definition
    definition.details.policies = [AttachedPolicy(stream: "label", text: "{}", revision: 7)]
    let command = CatalogCommand.createTable(definition, createdAtMs: 1, uniqueID: Array(1...16))
    #expect(try CatalogCommand(command.encode()) == command)
  }
}
