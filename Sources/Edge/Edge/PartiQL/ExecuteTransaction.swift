internal import Items
internal import Messages
internal import PartiQL

struct ExecuteTransaction {
  private let members: [ItemStatement]
  private let capacity: ConsumedCapacity.Detail
  private let exchange: Exchange

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let list: StatementList = try StatementList.parse(body, isBatch: false)
    if let fault = list.inputs.compactMap(\.parameterFault).first { throw fault }
    let members: [ItemStatement] = try numbered(list.inputs.indices) { (position) throws(APIError) in
      ItemStatement(try parse(list.inputs[position]), list.inputs[position], list.capacity)
    }
    guard Set(members.map(\.statement.isSelect)).count == 1 else {
      throw .validation(
        "The transaction mixes SELECT with writes or checks; test items with EXISTS, or read separately")
    }
    let transaction: ExecuteTransaction = ExecuteTransaction(
      members: members, capacity: list.capacity, exchange: exchange)
    if members[0].statement.isSelect { transaction.read() } else { transaction.write(token: list.token()) }
  }

  private static func parse(_ input: StatementInput) throws(APIError) -> PartiQLStatement {
    let statement: PartiQLStatement = try input.parsed(inTransaction: true)
    guard statement.index == nil else { throw .validation("Reads on indices are not supported within transactions.") }
    guard statement.returning == nil else {
      throw .validation("RETURNING clause is not supported in ExecuteTransaction.")
    }
    return statement
  }

  /// Puts the position of a refused statement before its message.
  private static func numbered<Part>(
    _ positions: Range<Int>, _ build: (Int) throws(APIError) -> Part
  ) throws(APIError) -> [Part] {
    var parts: [Part] = []
    do throws(APIError) {
      for position in positions { parts.append(try build(position)) }
    } catch {
      throw .validation("Validation failed in TransactStatements[\(parts.count)]: \(error.message ?? "")")
    }
    return parts
  }

  /// Plans all statements, and then builds the key or action of each.
  private func parts<Part>(
    _ tables: [TableHandle], _ build: (ItemStatement, ItemPlan, TableHandle) throws(APIError) -> Part
  ) throws(APIError) -> [Part] {
    let plans: [ItemPlan] = try Self.numbered(members.indices) { (position) throws(APIError) in
      try members[position].plan(tables[position], exchange.operation)
    }
    return try TransactionChecks.each(of: tables) { (position, table) throws(APIError) in
      try build(members[position], plans[position], table)
    }
  }

  private func read() {
    exchange.transactGet(on: members.map(\.statement.table)) { (tables) throws(APIError) in
      try parts(tables) { (member, plan, table) throws(APIError) in try member.key(plan, table) }
    } done: { items, tables in
      answer(items, capacity == .none ? nil : TransactionCapacity(ofReading: items, tables))
    }
  }

  private func write(token: ClientToken?) {
    exchange.transactWrite(on: members.map(\.statement.table), token: token, reason: reason, build: actions) {
      answer([], capacity == .none ? nil : TransactionCapacity(of: $0, $1))
    }
  }

  private func actions(_ tables: [TableHandle]) throws(APIError) -> [TransactionAction] {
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
        writer.row(item, members[position].statement.columns)
      }
      writer.endObject()
    } done: { body in
      exchange.succeed(body)
    }
  }
}
