import Items
import Messages
import Testing

@testable import Catalog

struct TableFillTests {
  private var catalog: Catalog = Catalog()
  private var table: Table { catalog.tables[0] }

  init() {
    let key: KeyAttribute = KeyAttribute(name: [107], type: .string)
    var definition: TableDefinition = TableDefinition(name: "filled", key: KeySchema(partition: key), attributes: [key])
    definition.details.fill = TableFill(job: "jobs/restore/1")
    let command: CatalogCommand = .createTable(definition, createdAtMs: 1, uniqueID: [1])
    _ = catalog.apply(command)
    _ = catalog.apply(.activate(table.id, version: 1))
  }

  private mutating func enter(_ stage: TableFill.Stage?) -> CatalogOutcome {
    var definition: TableDefinition = table.definition
    definition.details.fill = stage.map { TableFill(job: "jobs/restore/1", stage: $0) }
    return catalog.apply(.alterTable(TableAlteration(of: table, to: definition, atMs: 2)))
  }

  @Test mutating func clientsCannotDeleteItButItsJobCan() throws {
    #expect(try Catalog(catalog.encode()) == catalog && table.shown.status == .creating)
    #expect(catalog.apply(.deleteTable(name: "filled")) == .tableInUse(.creating))
    _ = enter(.abandoned)
    #expect(table.shown.status == .deleting)
  }

  @Test mutating func sealingGivesTheShardsNewSettings() {
    _ = enter(.sealed)
    #expect(table.settingsVersion > 1 && table.status == .updating && table.shown.status == .creating)
    _ = catalog.apply(.activate(table.id, version: table.settingsVersion))
    _ = enter(nil)
    #expect(table.shown.status == .active)
    #expect(enter(.abandoned) == .tableChanged)
  }
}
