internal import Items
internal import Messages
internal import PartiQL

/// Runs all statements at once. Each succeeds or fails by itself.
final class BatchExecuteStatement {
  private let exchange: Exchange
  private let capacity: ConsumedCapacity.Detail
  /// Nil for a statement that was refused before it ran.
  private var members: [ItemStatement?]
  private var outcomes: [ItemStatement.Outcome]
  private var running: Int = 0

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let batch: BatchExecuteStatement = BatchExecuteStatement(try StatementList.parse(body, isBatch: true), exchange)
    // Each statement is authorised by itself.
    exchange.declare([])
    exchange.afterLookingFor(batch.members.compactMap { $0?.statement.table }, batch.start)
  }

  private init(_ list: StatementList, _ exchange: Exchange) {
    self.exchange = exchange
    capacity = list.capacity
    members = Array(repeating: nil, count: list.inputs.count)
    outcomes = Array(repeating: ItemStatement.Outcome(), count: list.inputs.count)
    for (position, input) in list.inputs.enumerated() {
      do throws(APIError) {
        if input.isBlank { throw APIError.validation("The statement was empty.") }
        members[position] = ItemStatement(try input.parsed(), input, capacity)
      } catch {
        outcomes[position].error = error
      }
    }
  }

  private func start() throws(APIError) {
    let keys: [RowKey] = members.indices.compactMap(plannedKey)
    try checkOneKind()
    try BatchKeys.checkUnique(keys)
    running = members.count { $0 != nil }
    guard running > 0 else { return answer() }
    for (position, member) in members.enumerated() {
      member?.perform(exchange) { [self] outcome in
        outcomes[position] = outcome
        running -= 1
        if running == 0 { answer() }
      }
    }
  }

  /// A refused statement is neither a read nor a write, except for a `SELECT` that only lacks the key.
  private func checkOneKind() throws(APIError) {
    let withoutKey: APIError = .validation(StatementError.readWithoutKey(in: exchange.operation.rawValue).message)
    let selects: [Bool] = members.compactMap { $0?.statement.isSelect }
    let reads: Bool = selects.contains(true) || outcomes.contains { $0.error == withoutKey }
    if reads, selects.contains(false) {
      throw .validation("Read and write requests together in the same batch is not supported.")
    }
  }

  /// Refuses the statement if it names no item. Nil also if its run will fail before it reaches the item.
  private func plannedKey(at position: Int) -> RowKey? {
    guard let member = members[position] else { return nil }
    do throws(APIError) {
      try exchange.authorize(part: member.access)
      guard let table = exchange.service.activeTable(member.statement.table) else { throw APIError.tableNotFound }
      let plan: ItemPlan = try member.plan(table, exchange)
      if member.statement.isSelect { return try? member.key(plan, table) }
      return try? member.write(plan, table).key
    } catch {
      members[position] = nil
      outcomes[position].error = error
      return nil
    }
  }

  private func answer() {
    var writer: JSONWriter = JSONWriter(capacity: 1_024)
    writer.beginObject()
    if capacity != .none { writeCapacity(to: &writer) }
    writer.key("Responses")
    let items: [EncodedItem?] = outcomes.map { $0.item ?? $0.error?.item }
    exchange.service.longAnswers.finish(writer, withListOf: items, element: writeResponse, done: exchange.succeed)
  }

  private func writeCapacity(to writer: inout JSONWriter) {
    var sums: [ConsumedCapacity] = []
    for part in outcomes.compactMap(\.consumed) {
      if let known = sums.firstIndex(where: { $0.table == part.table }) {
        sums[known].add(part)
      } else {
        sums.append(part)
      }
    }
    // The service reports nothing for a table on which every statement failed.
    sums.removeAll { $0.units == 0 }
    if sums.isEmpty { return }
    writer.key("ConsumedCapacity")
    writer.beginArray()
    for sum in sums { sum.write(capacity, to: &writer) }
    writer.endArray()
  }

  private func writeResponse(at position: Int, to writer: inout JSONWriter) {
    writer.beginObject()
    outcomes[position].error.map(exchange.shown)?.writeInBatch(to: &writer)
    if let statement = members[position]?.statement {
      writer.member("TableName", statement.table)
      if let item = outcomes[position].item {
        writer.key("Item")
        writer.row(item, statement.columns)
      }
    }
    writer.endObject()
  }
}

extension APIError {
  fileprivate func writeInBatch(to writer: inout JSONWriter) {
    writer.key("Error")
    writer.beginObject()
    writer.member("Code", batchCode)
    if let message { writer.member("Message", message) }
    if let item {
      writer.key("Item")
      writer.stored(item)
    }
    writer.endObject()
  }

  private var batchCode: String {
    switch kind {
    case .validation: "ValidationError"
    case .resourceNotFound: "ResourceNotFound"
    case .conditionalCheckFailed: "ConditionalCheckFailed"
    case .accessDenied: "AccessDenied"
    case .duplicateItem: "DuplicateItem"
    case .transactionConflict: "TransactionConflict"
    case .throttling where message == Self.throughputExceeded: "ProvisionedThroughputExceeded"
    // The model has no code for a shard without a leader. This one also says that a retry is safe.
    case .throttling, .serviceUnavailable, .replicatedWriteConflict: "ThrottlingError"
    default: "InternalServerError"
    }
  }
}
