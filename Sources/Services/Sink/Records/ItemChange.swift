package import Dates
package import Items
package import PostgreSQL
package import Streams

/// One change of an item, with everything taken out that may not leave.
package struct ItemChange: Sendable {
  package var identity: ItemIdentity
  package var event: ReceivedRecord.Event
  package var sequence: SequenceNumber
  package var changedAt: Timestamp
  /// Nil: the item is gone.
  package let item: EncodedItem?
  /// The old image, if the record modifies the item and has one.
  var before: EncodedItem?
  var audit: AuditRow?
  /// Set if the item was mapped ahead of its transaction.
  var mapped: MappedItem?

  /// Decodes the item.
  package var image: AttributeMap? { item?.decoded() }
}

extension ItemChange {
  package init(
    identity: ItemIdentity, event: ReceivedRecord.Event, sequence: SequenceNumber, changedAt: Timestamp,
    image: AttributeMap? = nil
  ) {
    self.init(
      identity: identity, event: event, sequence: sequence, changedAt: changedAt, item: image.map { EncodedItem($0) })
  }
}

/// A record that could not be applied, and why.
package struct DeadLetter: Sendable {
  package var identity: ItemIdentity?
  package var event: ReceivedRecord.Event
  package var sequence: SequenceNumber
  package var changedAt: Timestamp
  var targetTable: String?
  /// Of a row that could not be deleted with its item.
  package var abandonedKey: [UInt8]?
  package var reason: String
  /// Empty where PostgreSQL was not asked.
  package var sqlState = ""
  package var image: AttributeMap?

  package init(_ change: ItemChange, table: String? = nil, reason: String) {
    identity = change.identity
    (event, sequence, changedAt, image) = (change.event, change.sequence, change.changedAt, change.image)
    (targetTable, self.reason) = (table, reason)
  }

  package init(_ change: ItemChange, table: String? = nil, abandonedKey: [UInt8]? = nil, refusal: PostgresError?) {
    self.init(change, table: table, reason: refusal?.letterReason ?? "")
    self.abandonedKey = abandonedKey
    sqlState = refusal?.sqlState ?? ""
  }

  package init(_ record: ReceivedRecord, _ identity: ItemIdentity?, reason: String) {
    self.identity = identity
    (event, sequence, changedAt) = (record.event, record.sequence, record.createdAt)
    self.reason = reason
  }
}

/// What a record is to the sink.
package enum BatchEntry: Sendable {
  case change(ItemChange)
  case letter(DeadLetter)

  package var sequence: SequenceNumber {
    switch self {
    case .change(let change): change.sequence
    case .letter(let letter): letter.sequence
    }
  }
}
