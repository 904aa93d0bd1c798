internal import Expressions
internal import Items
internal import Messages

enum TransactGetItems {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: TransactRequest = try TransactRequest.parse(body, writes: false)
    let gets: [TransactItem.Checked] = try request.checkedItems(in: exchange)
    let capacity: ConsumedCapacity.Detail = request.capacity
    exchange.declare(gets.map { RequestedAccess($0, capacity) })
    exchange.transactGet(on: gets.map(\.table)) { (tables) throws(APIError) in
      try TransactionChecks.each(of: tables) { (position, table) throws(APIError) -> RowKey in
        let key: RowKey = try KeyChecks.rowKey(ofKey: gets[position].keyed, table)
        try gets[position].expressions.checkScalarKeys(table)
        return key
      }
    } done: { items, tables in
      var writer: JSONWriter = JSONWriter(capacity: 1_024)
      writer.beginObject()
      if capacity != .none { TransactionCapacity(ofReading: items, tables).writeMember(capacity, to: &writer) }
      writer.key("Responses")
      exchange.service.longAnswers.finish(writer, withListOf: items) { position, writer in
        writer.beginObject()
        if let item = items[position] { write(item, gets[position].expressions.projection, to: &writer) }
        writer.endObject()
      } done: { body in
        exchange.succeed(body)
      }
    }
  }

  /// Unlike `GetItem`, the service leaves `Item` out if the projection selects nothing.
  private static func write(_ item: EncodedItem, _ projection: Projection?, to writer: inout JSONWriter) {
    let part: AttributeMap? = projection?.applied(to: item)
    if part?.isEmpty == true { return }
    writer.key("Item")
    if let part { writer.item(part) } else { writer.stored(item) }
  }
}
