internal import Bytes
internal import Catalog
internal import Coordinator
internal import Expressions
internal import Items
internal import Messages

enum UpdateItem {
  static func run(_ request: ItemRequest, _ exchange: Exchange) throws(APIError) {
    let table = try request.check(required: .key, listsAll: true)
    try request.checkParameterMix()
    try request.checkValues()
    guard let key = request.key else { fatalError("A required member is missing after its check.") }
    try request.checkNestingOfOperands()
    let expressions = try ParsedExpressions(request, cache: exchange.service.syntaxCache)
    let update = expressions.update ?? .nothing
    let returns = WriteReturns(request, update: update)
    exchange.declare([RequestedAccess("UpdateItem", table: table, writing: key, request, expressions)])
    exchange.performWrite(on: table, returns: returns) { (table) throws(APIError) in
      let row = try KeyChecks.rowKey(ofKey: key, table)
      try checkLeavesKey(alone: update, table)
      try checkIndexKeys(update, table)
      if request.updateExpression != nil { try checkSize(update) }
      return ItemWrite(
        key: row, action: .update(update, key: key), condition: expressions.condition,
        returns: returns.images(of: table))
    }
  }

  /// Whatever the item has: a value that it does not take in the end counts too.
  static func checkSize(_ update: UpdateExpression) throws(APIError) {
    guard update.chargedBytes <= ItemSize.bytesMax else { throw ItemChecks.updateTooLarge }
  }

  static func checkLeavesKey(alone update: UpdateExpression, _ table: TableHandle) throws(APIError) {
    for key in table.ownKeys where update.changes(key.name) {
      throw .invalid("Cannot update attribute \(key.text). This attribute is part of the key")
    }
  }
}

extension UpdateItem {
  /// What can be said of indexes' keys before the item is known; the shard checks the rest.
  static func checkIndexKeys(_ update: UpdateExpression, _ table: TableHandle) throws(APIError) {
    for (key, index) in table.indexKeyUses {
      guard let value = update.argument(for: key.name) else { continue }
      try KeyChecks.checkIndexKey(value, key, index, inUpdate: true)
    }
    for key in table.indexKeys where update.leadsInto(key.name) {
      throw ParsedExpressions.notScalar("IndexKey: \(key.text)")
    }
  }
}

extension UpdateExpression {
  /// An update without `UpdateExpression` creates the item with its key where it is missing, and changes nothing else.
  static let nothing: UpdateExpression = {
    var reader = ByteReader([0])
    guard let update = try? UpdateExpression(from: &reader) else {
      fatalError("An update without actions cannot be read.")
    }
    return update
  }()
}
