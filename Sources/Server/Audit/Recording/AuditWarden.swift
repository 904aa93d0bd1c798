import Catalog
import DataAPI
import Items

/// Notes what one request asks for and gets, and leaves the decisions to another warden.
final class AuditWarden: AccessWarden {
  private let decider: (any AccessWarden)?
  private(set) var accesses: [AuditEntry.Access] = []
  private(set) var returned: [AuditEntry.Returned] = []

  init(around decider: (any AccessWarden)?) { self.decider = decider }

  func check(_ requested: [RequestedAccess]) throws(APIError) {
    var isRefused: Bool = true
    defer {
      accesses += requested.map {
        AuditEntry.Access(
          action: $0.action, table: $0.table, index: $0.index, stream: $0.stream, part: $0.part,
          keys: Self.keys(of: $0),
          isRefused: isRefused)
      }
    }
    try decider?.check(requested)
    isRefused = false
  }

  func noteReturned(_ items: [EncodedItem], of table: TableHandle) {
    decider?.noteReturned(items, of: table)
    guard !items.isEmpty else { return }
    if returned.last?.table != table.name {
      returned.append(AuditEntry.Returned(table: table.name, keyNames: table.key.attributes.map { $0.name }, items: []))
    }
    returned[returned.count - 1].items += items
  }

  /// The key of an index is a value of the item, unless it belongs to the table's key too.
  private static func keys(of access: RequestedAccess) -> [AttributeMap] {
    guard access.index != nil, let table: TableHandle = access.handle else { return access.keys }
    return access.keys.map { table.keyAttributes(of: EncodedItem($0)) }.filter { !$0.isEmpty }
  }
}
