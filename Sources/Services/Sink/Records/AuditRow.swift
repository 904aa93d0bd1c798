internal import Dates
internal import Items
internal import PostgreSQL

/// A change of an order's status, for `billing_ledger_audit`. Only texts count: a status, id or time of another type is
/// as one that is absent.
struct AuditRow: Hashable, Sendable {
  private static let patientID = Array("patientId".utf8)
  private static let encounterID = Array("encounterId".utf8)
  private static let orderStatus = Array("orderStatus".utf8)
  private static let updatedAt = Array("updatedAt".utf8)

  var patientID: [UInt8]
  var encounterID: [UInt8]
  var oldStatus: [UInt8]
  var newStatus: [UInt8]
  var changedAt: Timestamp
  /// Differs for every record of every stream.
  var eventID: [UInt8]

  /// Nil where the status stays what it was.
  ///
  /// - Parameter recordedAt: stands where the item has no time that can be read.
  init?(old: EncodedItem, new: EncodedItem, recordedAt: Timestamp, eventID: @autoclosure () -> [UInt8]) {
    oldStatus = Self.text(old, Self.orderStatus)
    newStatus = Self.text(new, Self.orderStatus)
    guard oldStatus != newStatus else { return nil }
    patientID = Self.text(old, Self.patientID)
    encounterID = Self.text(old, Self.encounterID)
    changedAt = Timestamp(utf8: Self.text(new, Self.updatedAt)) ?? recordedAt
    self.eventID = eventID()
  }

  private static func text(_ item: EncodedItem, _ name: [UInt8]) -> [UInt8] {
    guard case .string(let text) = try? item.value(named: name) else { return [] }
    return PostgresText.escaped(text)
  }

  static func insert(_ rows: [AuditRow], table: String, into audit: AuditTable) -> Statement {
    func column(_ value: (AuditRow) -> [UInt8]) -> Parameter { .array(ArrayColumn(.text, rows.map(value))) }
    var times: ArrayColumn = ArrayColumn(.timestamp)
    for row in rows { times.append(time: row.changedAt) }
    let parameters: [Parameter] = [
      column(\.patientID), column(\.encounterID), column(\.oldStatus), column(\.newStatus),
      .array(times), .array(ArrayColumn(.bytea, rows.map(\.eventID))),
    ]
    return Statement(audit.insertion, audit == .own ? parameters + [.text(table)] : parameters)
  }
}
