internal import Bytes
internal import Catalog
internal import Coordinator
internal import Environment
internal import Expressions
internal import Items
internal import Messages

/// What Query, Scan and SearchVectors have in common.
struct PageRead {
  var expressions: ParsedExpressions
  var indexName: String?
  /// `ALL_ATTRIBUTES` was asked for.
  var wantsAll: Bool
  var countOnly: Bool
  var consistent: Bool
  var limit: UInt32?
  var capacity: ConsumedCapacity.Detail
  /// Parts of the table that each cost at least one step of capacity, where the read comes to its end.
  var partsMin = 1

  /// - Parameter midway: as of ``ParsedExpressions``.
  /// - Throws: what DynamoDB refuses of the parameters that both operations have, in its order.
  init(_ request: ItemRequest, cache: SyntaxCache? = nil, midway: () throws(APIError) -> Void) throws(APIError) {
    try request.checkParameterMix()
    try Self.checkSelect(request)
    expressions = try ParsedExpressions(request, cache: cache, midway: midway)
    indexName = request.indexName
    wantsAll = request.select == "ALL_ATTRIBUTES"
    countOnly = request.select == "COUNT"
    consistent = request.consistentRead
    limit = request.limit.map { UInt32(clamping: $0) }
    capacity = ConsumedCapacity.Detail(request.returnConsumedCapacity)
  }

  private static func checkSelect(_ request: ItemRequest) throws(APIError) {
    guard request.select != nil else { return }
    let asked: String? =
      if request.projectionExpression != nil {
        "ProjectionExpression"
      } else if request.attributesToGet != nil {
        "AttributesToGet"
      } else {
        nil
      }
    let cannot = "Cannot specify the \(asked ?? "") when choosing to get"
    let contradiction: String? =
      switch (request.select, asked) {
      case ("SPECIFIC_ATTRIBUTES", nil):
        "Must specify the AttributesToGet or ProjectionExpression when choosing to get SPECIFIC_ATTRIBUTES"
      case ("COUNT", _?): "\(cannot) only the Count"
      case ("ALL_ATTRIBUTES", _?), ("ALL_PROJECTED_ATTRIBUTES", _?): "\(cannot) \(request.select ?? "")"
      case ("ALL_PROJECTED_ATTRIBUTES", nil) where request.indexName == nil:
        "ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an IndexName"
      default: nil
      }
    if let contradiction { throw .validation(Violations.list([contradiction])) }
  }

  func range(
    from lower: RowKey, to upper: RowKey, of source: ReadSource, reverse: Bool = false
  ) -> RangeRead {
    var range = RangeRead(
      lower: lower, upper: upper, reverse: reverse, consistent: consistent, limit: limit, filter: expressions.filter,
      countOnly: countOnly, fetchesItems: fetchesItems(source))
    range.prefersLeader = source.index.map { !$0.isLocal } ?? false
    return range
  }

  func begin(_ page: RangePage) -> JSONWriter {
    var writer = JSONWriter(capacity: 256 + Int(min(page.scannedBytes, 1 << 21)))
    writer.beginObject()
    guard !countOnly else { return writer }
    writer.key("Items")
    writer.beginArray()
    return writer
  }

  /// - Parameter range: what was asked of the shards.
  func end(_ writer: inout JSONWriter, _ page: RangePage, of range: RangeRead, _ source: ReadSource) {
    if !countOnly { writer.endArray() }
    writer.key("Count")
    writer.integer(Int(page.count))
    writer.key("ScannedCount")
    writer.integer(Int(page.scannedCount))
    if let last = page.last, !ReadSource.ends(range, at: last) {
      writer.key("LastEvaluatedKey")
      writer.item(source.attributes(of: last))
    }
    consumed(page, source).writeMember(capacity, to: &writer)
    writer.endObject()
  }
}

extension Exchange {
  func performRead(
    on table: String, _ read: PageRead, build: @escaping (ReadSource) throws(APIError) -> RangeRead
  ) {
    declare([RequestedAccess(operation.rawValue, table: table, .pages(read), read.capacity)])
    whenKnown(index: read.indexName, of: table) { [self] in performKnown(on: table, read, build: build) }
  }

  /// A client that saw an index become active finds it so: what is known here may be older than what it was told.
  func whenKnown(index: String?, of table: String, _ body: @escaping () -> Void) {
    if knows(index, of: table) { return body() }
    refreshed { [self] error in
      if let error { fail(error) } else { body() }
    }
  }

  /// True also where the table itself is unknown: it is looked for elsewhere.
  private func knows(_ index: String?, of table: String) -> Bool {
    guard let index, let handle = service.activeTable(table) else { return true }
    return handle.indexes.contains { $0.name == index && $0.status == .active }
  }

  private func performKnown(
    on table: String, _ read: PageRead, build: @escaping (ReadSource) throws(APIError) -> RangeRead
  ) {
    var asked: RangeRead?
    perform(on: table) { [operation] (table) throws(APIError) in
      let source = try ReadSource(table, indexName: read.indexName, for: operation)
      try read.checkConsistency(source)
      var range = try build(source)
      range.wanted = read.expressions.projection?.wanted(with: source.keyAttributes)
      asked = range
      return operation == .query ? .query(range) : .scan(range)
    } done: { [self] outcome, table in
      guard case .page(let page) = outcome, let asked else {
        fatalError("A read ended with the outcome of another call.")
      }
      attempt { () throws(APIError) in
        answer(page, of: asked, read, try ReadSource(table, indexName: read.indexName))
      }
    } failed: { [self] error in
      fail(error)
    }
  }

  private func answer(_ page: RangePage, of range: RangeRead, _ read: PageRead, _ source: ReadSource) {
    noteReturned(read.countOnly ? [] : page.items, last: page.last, of: source)
    var writer = read.begin(page)
    guard !read.countOnly, page.scannedBytes >= LongAnswers.bytesMin else {
      for item in page.items where !read.countOnly { writer.stored(item, read.expressions.projection) }
      read.end(&writer, page, of: range, source)
      return succeed(writer.bytes)
    }
    var next = 0
    service.longAnswers.write { [self] slice in
      while next < page.items.count {
        let item = page.items[next]
        writer.stored(item, read.expressions.projection)
        next += 1
        if slice.isOver(afterBytes: item.bytes.count) { return false }
      }
      read.end(&writer, page, of: range, source)
      succeed(writer.bytes)
      return true
    }
  }
}
