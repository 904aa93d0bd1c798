internal import Items

/// The rows of a shelf in the order of their names' bytes. It holds at most two pages.
package struct ShelfCursor<Value: Codable & Sendable>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let catalogue: DocumentCatalogue
  /// Nil after the last page.
  private var request: JSONValue?
  private let shelf: Shelf<Value>
  private var items: ArraySlice<JSONValue> = []
  private var nextPage: Task<JSONValue, any Error>?
  /// Asks for the next page while this one is used. It suits a caller that reads to the end.
  package var readsAhead = false

  /// - Parameter names: in ASCII, and not empty.
  package init(
    _ shelf: Shelf<Value>, in catalogue: DocumentCatalogue, names: ClosedRange<String>? = nil,
    isDescending: Bool = false, pageRows: Int = 200
  ) {
    (self.shelf, self.catalogue) = (shelf, catalogue)
    var (condition, values) = ("PK = :p", JSONValue.members([":p": .attribute(shelf.partition)]))
    if let names {
      condition += " AND SK BETWEEN :a AND :z"
      values = values.setting([
        ":a": .attribute(shelf.prefix + names.lowerBound), ":z": .attribute(shelf.prefix + names.upperBound),
      ])
    } else if !shelf.prefix.isEmpty {
      condition += " AND begins_with(SK, :a)"
      values = values.setting([":a": .attribute(shelf.prefix)])
    }
    request = .members([
      "KeyConditionExpression": .text(condition), "ExpressionAttributeValues": values, "ConsistentRead": .bool(true),
      "ScanIndexForward": .bool(!isDescending), "Limit": .integer(pageRows), "TableName": .text(catalogue.table),
    ])
  }

  package func makeAsyncIterator() -> Self { self }

  package mutating func next() async throws -> Shelf<Value>.Row? {
    while items.isEmpty, let asked = request {
      let answer =
        if let page = nextPage.take() { try await page.value } else { try await catalogue.send("Query", asked) }
      items = ArraySlice(answer["Items"]?.elements ?? [])
      request = answer["LastEvaluatedKey"].map { asked.setting(["ExclusiveStartKey": $0]) }
      if readsAhead, let request { nextPage = Task { [catalogue] in try await catalogue.send("Query", request) } }
    }
    return try items.popFirst().map(shelf.row)
  }
}
