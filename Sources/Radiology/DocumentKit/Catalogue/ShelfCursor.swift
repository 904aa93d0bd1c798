internal import Items
internal import Tables

/// The rows of a shelf in the order of their names' bytes. It holds at most two pages.
package struct ShelfCursor<Value: Codable & Sendable>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let catalogue: DocumentCatalogue
  private let shelf: Shelf<Value>
  private var read: TableRead
  private var items: ArraySlice<AttributeMap> = []
  /// Where the next page begins.
  private var start: AttributeMap?
  private var hasMorePages = true
  private var nextPage: Task<ItemPage, any Error>?
  /// Asks for the next page while this one is used. It suits a caller that reads to the end.
  package var readsAhead = false

  /// - Parameter names: in ASCII, and not empty.
  package init(
    _ shelf: Shelf<Value>, in catalogue: DocumentCatalogue, names: ClosedRange<String>? = nil,
    isDescending: Bool = false, pageRows: Int = 200
  ) {
    self.shelf = shelf
    self.catalogue = catalogue
    let partition = AttributeValue.text(shelf.partition)
    if let names {
      read = .query(
        "PK = :p AND SK BETWEEN :a AND :z",
        [":p": partition, ":a": .text(shelf.prefix + names.lowerBound), ":z": .text(shelf.prefix + names.upperBound)])
    } else if shelf.prefix.isEmpty {
      read = .query("PK = :p", [":p": partition])
    } else {
      read = .query("PK = :p AND begins_with(SK, :a)", [":p": partition, ":a": .text(shelf.prefix)])
    }
    read.isDescending = isDescending
    read.limit = pageRows
  }

  package func makeAsyncIterator() -> Self { self }

  package mutating func next() async throws -> Shelf<Value>.Row? {
    while items.isEmpty, hasMorePages {
      let page =
        if let task = nextPage.take() { try await task.value } else { try await catalogue.page(read, after: start) }
      items = page.items[...]
      start = page.next
      hasMorePages = start != nil
      if readsAhead, let start { nextPage = Task { [catalogue, read] in try await catalogue.page(read, after: start) } }
    }
    return try items.popFirst().map(shelf.row)
  }
}
