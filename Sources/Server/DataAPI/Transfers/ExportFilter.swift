package import Catalog
internal import Expressions
package import Items
internal import Messages

/// The `FilterSpecification` of an export: a query or a scan, evaluated on items from the archive.
package struct ExportFilter {
  private static let members: RequestMembers = [
    .keyConditionExpression, .filterExpression, .projectionExpression, .attributeNames, .attributeValues,
  ]

  private let table: TableHandle
  private let expressions: ParsedExpressions
  private var keys: Range<RowKey>?

  /// - Throws: what Query or Scan would say of the expressions.
  package init(_ json: [UInt8], of table: Table) throws(APIError) {
    let request: ItemRequest = try json.withUnsafeBufferPointer { (body) throws(APIError) -> ItemRequest in
      try ItemRequest.parse(body, Self.members)
    }
    try request.checkParameterMix()
    guard request.hasExpression else {
      throw .validation("Invalid Request: Invalid FilterSpecification: The specification can not be empty")
    }
    self.table = TableHandle(table)
    expressions = try ParsedExpressions(request)
    try expressions.checkScalarKeys(self.table)
    guard let conditions: KeyConditions = expressions.keyConditions else { return }
    let source: ReadSource = try ReadSource(self.table, indexName: nil)
    let (lower, upper): (RowKey, RowKey) = source.bounds(try Query.bind(conditions, nil, source))
    keys = min(lower, upper)..<upper
    try Query.checkFilter(expressions.filter, "Filter Expression", source)
  }

  package func admits(_ item: EncodedItem) -> Bool {
    if let keys, (try? KeyChecks.rowKey(ofItem: item, table)).map(keys.contains) != true { return false }
    return expressions.filter.map { (try? $0.evaluate(item)) == true } ?? true
  }

  package func projected(_ item: EncodedItem) -> EncodedItem {
    expressions.projection.map { EncodedItem($0.applied(to: item)) } ?? item
  }
}
