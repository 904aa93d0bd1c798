internal import Expressions
internal import Items
internal import Messages
internal import PartiQL

/// Checks statements in two rounds, as the service does. The first statement with a wrong form refuses the request.
/// Then those that have no table, or do not fit it, cancel the transaction, each with its own reason.
struct ExecuteTransaction {
  private static let withoutKey: APIError = .validation(StatementError.writeWithoutKey.message)

  private let capacity: ConsumedCapacity.Detail
  private let exchange: Exchange
  private var members: [ItemStatement] = []
  /// One for each member.
  private var projections: [Projection?] = []

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let list: StatementList = try StatementList.parse(body, isBatch: false)
    if list.inputs.contains(where: \.isBlank) { throw .validation("ExecuteTransaction can not have empty statement.") }
    if let fault = list.inputs.compactMap(\.parameterFault).first { throw fault }
    let parsed: [Result<ItemStatement, APIError>] = list.inputs.map { input in
      Result { () throws(APIError) in
        ItemStatement(try input.parsed(inTransaction: true), input, list.capacity)
      }
    }
    exchange.declare(parsed.compactMap { try? $0.get().access })
    exchange.afterLookingFor(parsed.compactMap { try? $0.get().statement.table }) { () throws(APIError) in
      try ExecuteTransaction(parsed, list.capacity, exchange).start(token: list.token())
    }
  }

  private init(
    _ parsed: [Result<ItemStatement, APIError>], _ capacity: ConsumedCapacity.Detail, _ exchange: Exchange
  ) throws(APIError) {
    self.capacity = capacity
    self.exchange = exchange
    for (position, member) in parsed.enumerated() {
      do throws(APIError) {
        try add(member.get())
      } catch {
        throw .validation("Validation failed in TransactStatements[\(position)]: \(error.message ?? "")")
      }
      guard members[position].statement.isSelect == members[0].statement.isSelect else {
        throw .validation("ExecuteTransaction API does not support both read and write operations in the same request.")
      }
    }
  }

  /// The first round.
  private mutating func add(_ member: ItemStatement) throws(APIError) {
    let statement: PartiQLStatement = member.statement
    members.append(member)
    projections.append(try APIError.ofStatement { () throws(StatementError) in try statement.columns.projection() })
    guard let table = exchange.service.activeTable(statement.table) else { return }
    guard statement.index == nil else { throw .validation("Reads on indices are not supported within transactions.") }
    guard statement.returning == nil else {
      throw .validation("RETURNING clause is not supported in ExecuteTransaction.")
    }
    if statement.isSelect || statement.isExists { _ = try member.plan(table, exchange) }
  }

  /// The second round. It builds the key or action of each statement.
  private func parts<Part>(
    _ tables: [TableHandle?], _ build: (ItemStatement, ItemPlan, TableHandle) throws(APIError) -> Part
  ) throws(APIError) -> [Part] {
    var parts: [Part] = []
    var reasons: [CancellationReason] = []
    for (member, table) in zip(members, tables) {
      do throws(APIError) {
        guard let table else { throw APIError.tableNotFound }
        parts.append(try build(member, member.plan(table, exchange), table))
        reasons.append(.passed)
      } catch {
        reasons.append(try CancellationReason.ofRefusal(error == Self.withoutKey ? KeyChecks.mismatch : error))
      }
    }
    guard parts.count == members.count else { throw .cancelled(reasons) }
    return parts
  }

  private func start(token: ClientToken?) throws(APIError) {
    let names: [String] = members.map(\.statement.table)
    let tables: [TableHandle?] = names.map { exchange.service.activeTable($0) }
    let reads: Bool = members[0].statement.isSelect
    if tables.contains(where: { $0 == nil }) {
      // Both throw the cancellation. A run would answer `ResourceNotFoundException` instead.
      if reads { _ = try keys(tables) } else { _ = try actions(tables) }
    }
    if reads { read(names) } else { write(names, token: token) }
  }

  private func read(_ names: [String]) {
    exchange.transactGet(on: names) { (tables) throws(APIError) in
      try keys(tables)
    } done: { items, tables in
      answer(items, capacity == .none ? nil : TransactionCapacity(ofReading: items, tables))
    }
  }

  private func write(_ names: [String], token: ClientToken?) {
    exchange.transactWrite(
      on: names, token: token, reason: reason, build: { (tables) throws(APIError) in try actions(tables) },
      done: { answer([], capacity == .none ? nil : TransactionCapacity(of: $0, $1)) })
  }

  private func keys(_ tables: [TableHandle?]) throws(APIError) -> [RowKey] {
    try parts(tables) { (member, plan, table) throws(APIError) in try member.key(plan, table) }
  }

  private func actions(_ tables: [TableHandle?]) throws(APIError) -> [TransactionAction] {
    try parts(tables) { (member, plan, table) throws(APIError) -> TransactionAction in
      let write: ItemWrite = try member.write(plan, table)
      return member.statement.isExists ? TransactionAction(checking: write) : TransactionAction(write)
    }
  }

  private func reason(at position: Int, _ finding: ItemFinding) -> CancellationReason {
    guard case .conditionFailed = finding, members[position].statement.isInsert else {
      return CancellationReason(finding)
    }
    return CancellationReason(.duplicateItem, ItemStatement.duplicate.message)
  }

  private func answer(_ items: [EncodedItem?], _ consumed: TransactionCapacity?) {
    var writer: JSONWriter = JSONWriter(capacity: 256)
    writer.beginObject()
    consumed?.writeMember(capacity, to: &writer)
    writer.key("Responses")
    exchange.service.longAnswers.finish(writer, withListOf: items) { position, writer in
      writer.beginObject()
      if let item = items[position] {
        writer.key("Item")
        if let part = projections[position]?.applied(to: item) { writer.item(part) } else { writer.stored(item) }
      }
      writer.endObject()
    } done: { body in
      exchange.succeed(body)
    }
  }
}
