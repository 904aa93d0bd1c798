import Catalog
import Items
import Messages
import Shards
import Testing

struct LoadingTests {
  private func load(_ value: String, settingsVersion: UInt64) -> LoadItems {
    var map: AttributeMap = AttributeMap()
    map[Array("v".utf8)] = .string(Array(value.utf8))
    let rows: [LoadItems.Row] = ["a", "b"].map {
      LoadItems.Row(
        key: RowKey(table: TestShard.table, partition: .string(Array($0.utf8)), sort: nil), item: EncodedItem(map))
    }
    return LoadItems(table: TestShard.table, settingsVersion: settingsVersion, rows: rows)
  }

  @Test func aLoadThatComesAfterNewSettingsChangesNothing() throws {
    let shard: TestShard = try TestShard()
    let first: LoadItems = load("first", settingsVersion: 0)
    shard.command(.entry(first))
    shard.command(.configure(TableSettings(id: TestShard.table, key: TestShard.key, version: 2)))
    let effects: [ShardMachine.Effect] = shard.command(.entry(load("late", settingsVersion: 0)))
    guard case .answer(.refused(.unknownTable))? = effects.first else { throw LateLoadWasTaken() }
    for row in first.rows { #expect(try shard.item(row.key) == row.item) }
  }

  private struct LateLoadWasTaken: Error {}
}
