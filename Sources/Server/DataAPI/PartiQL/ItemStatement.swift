internal import Coordinator
internal import Expressions
internal import Items
internal import Messages
internal import PartiQL

/// A statement about one item: a write, or any statement of a batch or transaction.
struct ItemStatement {
  struct Outcome {
    /// What was read, or what `RETURNING` asks for.
    var item: EncodedItem?
    var consumed: ConsumedCapacity?
    var error: APIError?
  }

  static let duplicate: APIError = APIError(.duplicateItem, "Duplicate primary key exists in table")

  let statement: PartiQLStatement
  private let input: StatementInput
  private let capacity: ConsumedCapacity.Detail

  init(_ statement: PartiQLStatement, _ input: StatementInput, _ capacity: ConsumedCapacity.Detail) {
    self.statement = statement
    self.input = input
    self.capacity = capacity
  }

  var access: RequestedAccess { RequestedAccess(statement, input, capacity) }

  func plan(_ table: TableHandle, _ exchange: Exchange) throws(APIError) -> ItemPlan {
    let keys: SourceKeys = try statement.source(in: table).keys
    return try APIError.ofStatement { () throws(StatementError) -> ItemPlan in
      let plan = try ItemPlan(statement, keys, operation: exchange.operation.rawValue)
      // A key of a wrong type cancels a transaction instead.
      if exchange.operation != .executeTransaction { try keys.check(plan.keyed) }
      return plan
    }
  }

  func key(_ plan: ItemPlan, _ table: TableHandle) throws(APIError) -> RowKey {
    let keyed: EncodedItem = EncodedItem(plan.keyed)
    return statement.isInsert ? try KeyChecks.rowKey(ofItem: keyed, table) : try KeyChecks.rowKey(ofKey: keyed, table)
  }

  func write(_ plan: ItemPlan, _ table: TableHandle) throws(APIError) -> ItemWrite {
    var returns: ReturnedImages = TransactionCapacity.images(capacity, of: table)
    // A check changes no index, so its units need no images.
    if statement.isExists { returns.subtract([.old, .new]) }
    // The model's `DuplicateItemException` has no member for an item.
    if input.showsOldOnFailure, !statement.isInsert { returns.insert(.onConditionFailure) }
    if let returning = statement.returning { returns.insert(returning.isOld ? .old : .new) }
    return try ItemWrite(
      key: key(plan, table), action: action(EncodedItem(plan.keyed), table), condition: plan.condition, returns: returns
    )
  }

  /// Runs the statement outside of a transaction.
  func perform(_ exchange: Exchange, done: @escaping (Outcome) -> Void) {
    exchange.perform(on: statement.table) { (table) throws(APIError) -> Call in
      let item: ItemPlan = try plan(table, exchange)
      if statement.isSelect { return .get(try key(item, table), consistent: input.consistentRead) }
      return .write(try write(item, table))
    } done: { answer, table in
      let result: Outcome = outcome(answer, table)
      if case .written(let written) = answer, result.item != nil {
        // `MODIFIED` returns no key.
        exchange.noteReturned(written.new ?? written.old, of: table)
      } else {
        exchange.noteReturned(result.item ?? result.error?.item, of: table)
      }
      done(result)
    } failed: { error in
      let isTooDeep = error.message?.hasPrefix(TransactionWording.nesting) == true
      done(Outcome(error: isTooDeep ? .validation(TransactionWording.nesting) : error))
    }
  }

  private func action(_ keyed: EncodedItem, _ table: TableHandle) throws(APIError) -> ItemWrite.Action {
    switch statement.action {
    case .insert:
      try ItemChecks.checkNames(keyed)
      try ItemChecks.checkSize(keyed)
      try KeyChecks.checkIndexKeys(of: keyed, table)
      try ItemChecks.checkSize(of: keyed, table)
      return .put(keyed)
    case .update(let update):
      try UpdateItem.checkLeavesKey(alone: update, table)
      try UpdateItem.checkIndexKeys(update, table)
      guard update.writtenBytes <= ItemSize.bytesMax else { throw ItemChecks.updateTooLarge }
      return .update(update, key: keyed)
    case .delete: return .delete
    // A condition check ignores its action.
    case .exists: return .update(.nothing, key: keyed)
    case .select: fatalError("A SELECT was taken for a write.")
    }
  }

  private func outcome(_ answer: CallOutcome, _ table: TableHandle) -> Outcome {
    switch answer {
    case .item(let item):
      let units: Double = ConsumedCapacity.read(bytes: item?.sizeBytes ?? 0, consistent: input.consistentRead)
      return Outcome(item: item, consumed: ConsumedCapacity(table: table.name, units: units))
    case .written(let written):
      return Outcome(item: returned(written), consumed: capacity == .none ? nil : ConsumedCapacity(of: written, table))
    case .conditionFailed(let old, let oldBytes):
      var error: APIError = statement.isInsert ? Self.duplicate : .conditionFailed
      if input.showsOldOnFailure, !statement.isInsert { error.item = old }
      let units: Double = ConsumedCapacity.write(oldBytes: oldBytes, newBytes: 0)
      return Outcome(consumed: ConsumedCapacity(table: table.name, units: 0, failedUnits: units), error: error)
    default: fatalError("A statement ended with the outcome of another call.")
    }
  }

  private func returned(_ answer: WriteAnswer) -> EncodedItem? {
    guard let returning = statement.returning, let image = returning.isOld ? answer.old : answer.new else { return nil }
    guard !returning.isWhole, case .update(let update) = statement.action else { return image }
    let part: AttributeMap = update.updatedPart.applied(to: image)
    return part.isEmpty ? nil : EncodedItem(part)
  }
}
