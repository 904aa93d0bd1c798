internal import Coordinator
internal import Expressions
internal import Items

enum GetItem {
  static func run(_ request: ItemRequest, _ exchange: Exchange) throws(APIError) {
    let table = try request.check(required: .key)
    try request.checkParameterMix()
    try request.checkValues()
    guard let key = request.key else { fatalError("A required member is missing after its check.") }
    let expressions = try ParsedExpressions(request, cache: exchange.service.syntaxCache)
    let projection = expressions.projection
    let consistent = request.consistentRead
    let capacity = ConsumedCapacity.Detail(request.returnConsumedCapacity)
    exchange.declare([RequestedAccess("GetItem", table: table, .items([key], expressions), capacity)])
    exchange.perform(on: table) { (table) throws(APIError) in
      let row = try KeyChecks.rowKey(ofKey: key, table)
      try expressions.checkScalarKeys(table)
      return .get(row, consistent: consistent, wanted: projection?.wanted(with: table.ownKeys))
    } done: { outcome, table in
      guard let fetched = FetchedItem(outcome) else { fatalError("A read ended with the outcome of another call.") }
      exchange.noteReturned(fetched.item, of: table)
      var writer: JSONWriter = beginBody(fetched.item, projection)
      // The size decides the units; it is a walk over the item, for the few who ask.
      if capacity != .none {
        let units = ConsumedCapacity.read(bytes: fetched.sizeBytes, consistent: consistent)
        ConsumedCapacity(table: table.name, units: units).writeMember(capacity, to: &writer)
      }
      writer.endObject()
      exchange.succeed(writer.bytes)
    } failed: { error in
      exchange.fail(error)
    }
  }

  /// The answer without its closing brace.
  static func beginBody(_ item: EncodedItem?, _ projection: Projection?) -> JSONWriter {
    var writer: JSONWriter = JSONWriter(capacity: 128 + (item?.bytes.count ?? 0) * 3 / 2)
    writer.beginObject()
    if let item {
      writer.key("Item")
      writer.stored(item, projection)
    }
    return writer
  }
}
