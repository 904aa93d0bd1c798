internal import Items

extension Workload {
  /// A table to make where it does not exist.
  public struct Table: Sendable, Equatable {
    public var name: String
    /// A `CreateTable` request, JSON. Empty if the table must exist.
    public var request: [UInt8]
    /// The global indexes that the operations read.
    var queriedIndexes: [String] = []
  }

  public var tables: [Table] {
    switch content {
    case .keyValue(let settings):
      [
        Table(
          name: settings.table,
          request: settings.items.map { TableRequests.keyed(settings.table, $0.key) }
            ?? TableRequests.simple(settings.table))
      ]
    case .registers(let settings): [Table(name: settings.table, request: TableRequests.simple(settings.table))]
    case .risDay(let settings):
      [
        Table(
          name: settings.table, request: TableRequests.patients(settings.table),
          queriedIndexes: settings.worklists ? [TableRequests.statusBoard, TableRequests.modalitySchedule] : [])
      ]
    case .transfer(let settings): [Table(name: settings.table, request: TableRequests.simple(settings.table))]
    case .transactPut(let settings): [Table(name: settings.table, request: settings.tableRequest)]
    case .requests(let requests):
      requests.tableNames.map { name in
        Table(name: name, request: requests.definitions.first { $0["TableName"]?.text == name }?.serialized ?? [])
      }
    }
  }
}

extension TransactPutSettings {
  var tableRequest: [UInt8] {
    TableRequests.keyed(table, [ShapedItems.Key(name: "id", type: .string), ShapedItems.Key(name: "n", type: .number)])
  }
}
