internal import Coordinator
internal import Expressions
internal import Items
internal import Messages

enum PutItem {
  static func run(_ request: ItemRequest, _ exchange: Exchange) throws(APIError) {
    let table = try request.check(required: .item)
    try request.checkParameterMix()
    try request.checkValues()
    guard let item = request.item else { fatalError("A required member is missing after its check.") }
    try ItemChecks.checkNames(item)
    try WriteReturns.checkOldOnly(request.returnValues)
    let expressions = try ParsedExpressions(request, cache: exchange.service.syntaxCache)
    let condition: Condition? = expressions.condition
    let returns = WriteReturns(request, update: nil)
    exchange.declare([RequestedAccess("PutItem", table: table, writing: item, request, expressions)])
    exchange.performWrite(on: table, returns: returns) { (table) throws(APIError) in
      try ItemChecks.checkSize(item)
      let key: RowKey = try rowKey(of: item, in: table)
      return ItemWrite(key: key, action: .put(item), condition: condition, returns: returns.images(of: table))
    }
  }

  /// Also makes the checks that depend on the table.
  static func rowKey(of item: EncodedItem, in table: TableHandle) throws(APIError) -> RowKey {
    let key: RowKey = try KeyChecks.rowKey(ofItem: item, table)
    try KeyChecks.checkIndexKeys(of: item, table)
    try ItemChecks.checkSize(of: item, table)
    return key
  }
}
