internal import Coordinator
internal import Environment
internal import Items
internal import Messages

enum BatchGetItem {
  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request = try BatchGetRequest.parse(body)
    for table in request.tables { try exchange.checkPlace(ofTable: table.given) }
    exchange.declare(
      request.tables.map {
        RequestedAccess("BatchGetItem", table: $0.table, .items($0.keys, $0.expressions), request.capacity)
      })
    exchange.withTables(request.tables.map(\.table)) { (handles) throws(APIError) in
      for (table, handle) in zip(request.tables, handles) {
        for key in table.keys { _ = try KeyChecks.rowKey(ofKey: key, handle) }
        try table.expressions?.checkScalarKeys(handle)
      }
      let fetch = BatchFetch(request, handles, exchange.service)
      fetch.start(exchange) { answer(request, handles, $0, of: fetch, exchange) }
    }
  }

  private struct Part {
    var items: [EncodedItem] = []
    var unprocessed: [EncodedItem] = []
    var units = 0.0
  }

  private static func answer(
    _ request: BatchGetRequest, _ handles: [TableHandle], _ results: [BatchRun.Result], of fetch: BatchFetch,
    _ exchange: Exchange
  ) {
    let parts: [Part] = sort(request, results)
    for (part, handle) in zip(parts, handles) { exchange.warden?.noteReturned(part.items, of: handle) }
    var body = Body(request: request, parts: parts)
    guard body.itemBytes >= LongAnswers.bytesMin else {
      _ = body.goOn { _ in false }
      return exchange.succeed(body.writer.bytes)
    }
    exchange.service.longAnswers.write { slice in
      guard body.goOn({ slice.isOver(afterBytes: $0) }) else { return false }
      withExtendedLifetime(fetch) { exchange.succeed(body.writer.bytes) }
      return true
    }
  }

  /// The answer, as far as it is written.
  private struct Body {
    private let request: BatchGetRequest
    private let parts: [Part]
    private(set) var writer = JSONWriter(capacity: 4_096)
    /// The next table, and the next of its items.
    private var table = 0
    private var item = 0

    init(request: BatchGetRequest, parts: [Part]) {
      self.request = request
      self.parts = parts
      writer.beginObject()
      writer.key("Responses")
      writer.beginObject()
    }

    var itemBytes: Int { parts.reduce(0) { $0 + $1.items.reduce(0) { $0 + $1.bytes.count } } }

    /// - Parameter isOver: asked after each item, with its bytes.
    /// - Returns: whether all is written.
    mutating func goOn(_ isOver: (Int) -> Bool) -> Bool {
      while table < parts.count {
        if item == 0 {
          writer.key(Array(request.tables[table].given.utf8))
          writer.beginArray()
        }
        let items = parts[table].items
        while item < items.count {
          writer.stored(items[item], request.tables[table].expressions?.projection)
          item += 1
          if isOver(items[item - 1].bytes.count) { return false }
        }
        writer.endArray()
        (table, item) = (table + 1, 0)
      }
      end()
      return true
    }

    private mutating func end() {
      writer.endObject()
      writer.key("UnprocessedKeys")
      writer.beginObject()
      for (table, part) in zip(request.tables, parts) where !part.unprocessed.isEmpty {
        writer.key(Array(table.given.utf8))
        table.write(rest: part.unprocessed, to: &writer)
      }
      writer.endObject()
      if request.capacity != .none {
        writer.key("ConsumedCapacity")
        writer.beginArray()
        for (table, part) in zip(request.tables, parts) {
          ConsumedCapacity(table: table.table, units: part.units).write(request.capacity, to: &writer)
        }
        writer.endArray()
      }
      writer.endObject()
    }
  }

  private static func sort(_ request: BatchGetRequest, _ results: [BatchRun.Result]) -> [Part] {
    var position = 0
    return request.tables.map { table in
      var part = Part()
      for key in table.keys {
        if case .done(let outcome) = results[position], let fetched = FetchedItem(outcome) {
          if let item = fetched.item { part.items.append(item) }
          if request.capacity != .none {
            part.units += ConsumedCapacity.read(bytes: fetched.sizeBytes, consistent: table.options.consistentRead)
          }
        } else {
          part.unprocessed.append(key)
        }
        position += 1
      }
      return part
    }
  }
}
