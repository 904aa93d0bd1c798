internal import Catalog
internal import Coordinator
internal import Expressions
internal import Items
internal import Messages
internal import PartiQL

/// `EXPLAIN statement`: answers with one item that describes the plan, and runs nothing.
///
/// It is part of the statement and no member of the request, because a server that ignored the member would run a write.
struct Explanation {
  private static let keyword: String = "explain"

  private let shards: ShardMap
  private let exchange: Exchange
  private var item: AttributeMap = AttributeMap()

  private init(shards: ShardMap, exchange: Exchange) {
    self.shards = shards
    self.exchange = exchange
  }

  /// The input without the keyword; nil if it has none.
  static func subject(of input: StatementInput) -> StatementInput? {
    guard let text = input.text?.drop(while: \.isWhitespace), text.prefix(keyword.count).lowercased() == keyword,
      text.dropFirst(keyword.count).first?.isWhitespace == true
    else { return nil }
    var subject: StatementInput = input
    subject.text = String(text.dropFirst(keyword.count + 1))
    return subject
  }

  static func run(_ input: StatementInput, _ exchange: Exchange) throws(APIError) {
    let statement: PartiQLStatement = try input.parsed(inTransaction: true)
    exchange.declare([RequestedAccess(statement, input, .none)])
    exchange.whenKnown(index: statement.index, of: statement.table) {
      exchange.withTables([statement.table]) { (tables) throws(APIError) in
        guard let shards = exchange.service.target.catalog.shardMap else { throw APIError.tableNotFound }
        var explanation: Explanation = Explanation(shards: shards, exchange: exchange)
        explanation.note("table", .text(statement.table))
        explanation.note("index", statement.index.map { .text($0) } ?? .null)
        explanation.note("shardCount", .number(Number(shards.shards.count)))
        if statement.isSelect {
          explanation.describe(try SelectPlan(statement, tables[0], consistent: input.consistentRead))
        } else {
          try explanation.describe(ItemStatement(statement, input, .none), tables[0])
        }
      }
    }
  }

  private mutating func describe(_ plan: SelectPlan) {
    let ranges: [RangeRead] = plan.steps.map(\.range)
    let access: SelectPlan.Access = plan.steps.first { $0.access != .get }?.access ?? .get
    let keys: [(String, RowKey)] = plan.steps.compactMap { step in
      step.read.map { (KeyText.of($0, plan.source.keys), step.range.lower) }
    }
    note(access: access.rawValue, keys: keys, conditions: ranges.compactMap(\.filter))
    note("descending", .bool(ranges[0].reverse))
    note("fetchesItems", .bool(ranges[0].fetchesItems))
    guard plan.scans else {
      return answer("readUnitsMin", Double(ranges.count) * plan.consumed(RangePage(), isResumed: false).total)
    }
    exchange.sizes(of: [plan.source.id]) { [self] sizes in
      let sum = sizes[0]
      var scan: Explanation = self
      scan.note("items", .number(Number(Int(sum.rows))))
      scan.note("bytes", .number(Number(Int(sum.bytes))))
      scan.answer("readUnitsMin", plan.consumed(RangePage(scannedBytes: sum.bytes), isResumed: false).total)
    }
  }

  private mutating func describe(_ member: ItemStatement, _ table: TableHandle) throws(APIError) {
    let plan: ItemPlan = try member.plan(table, exchange)
    let write: ItemWrite = try member.write(plan, table)
    var units: Double = 1
    var access: String = "delete"
    switch write.action {
    case .put(let new):
      access = "put"
      units = ConsumedCapacity.write(oldBytes: 0, newBytes: UInt32(new.sizeBytes))
      for index in table.writtenIndexes { units += index.writeUnits(from: nil, to: new) }
    case .update where member.statement.isExists: (access, units) = ("check", 2)
    case .update: access = "update"
    case .delete: break
    }
    let key: String = KeyText.of(plan.keyed, table.key)
    note(access: access, keys: [(key, write.key)], conditions: write.condition.map { [$0] } ?? [])
    answer("writeUnitsMin", units)
  }

  /// - Parameter keys: none for a scan.
  private mutating func note(access: String, keys: [(text: String, row: RowKey)], conditions: [Condition]) {
    let used: [Shard] = keys.isEmpty ? shards.shards : keys.map { shards.shard(for: $0.row.hash) }
    let numbers: [Int] = used.map { Int($0.id.rawValue) }
    let places: [AttributeValue] = zip(keys, numbers).map { key, shard in
      var place: AttributeMap = AttributeMap()
      place[Array("key".utf8)] = .text(key.text)
      place[Array("shard".utf8)] = .number(Number(shard))
      return .map(place)
    }
    let names: [[UInt8]] = Set(conditions.flatMap(\.referencedTopLevelNames)).sorted(by: ByteOrder.precedes)
    note("access", .text(access))
    note("scans", .bool(keys.isEmpty))
    note("keys", .list(places))
    note("shards", .list(Set(numbers).sorted().map { .number(Number($0)) }))
    note("tests", .list(names.map { .string($0) }))
  }

  private mutating func note(_ name: String, _ value: AttributeValue) { item[Array(name.utf8)] = value }

  private mutating func answer(_ cost: String, _ units: Double) {
    guard let number = try? Number(parsing: Array("\(units)".utf8)) else { fatalError("Units are a finite number.") }
    note(cost, .number(number))
    var writer: JSONWriter = JSONWriter(capacity: 1_024)
    writer.beginObject()
    writer.key("Items")
    writer.beginArray()
    writer.item(item)
    writer.endArray()
    writer.endObject()
    exchange.succeed(writer.bytes)
  }
}
