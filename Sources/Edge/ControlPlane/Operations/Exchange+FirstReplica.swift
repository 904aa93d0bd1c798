internal import Catalog
internal import Coordinator
internal import Edge
internal import Items
internal import Messages

/// A residency rule takes effect when a table gets its first replica. From then on the restricted region sends no withheld
/// attributes, and a write in another region removes them. So a table that holds such values cannot begin to replicate there.
extension Exchange {
  /// Calls `body` unless a new replica would cost the table its withheld attributes.
  func checkResidency(ofSource table: Table, then body: @escaping () -> Void) {
    guard table.replicatedTo.isEmpty, let residency: Residency = table.residency,
      residency.rule(for: service.replicaPlaces.own) != nil
    else { return body() }
    checkItems(of: table, from: RowKey(table: table.id, hash: 0), residency, then: body)
  }

  private func checkItems(of table: Table, from first: RowKey, _ residency: Residency, then body: @escaping () -> Void)
  {
    let read = RangeRead(lower: first, upper: RowKey(table: TableID(table.id.rawValue + 1), hash: 0), consistent: true)
    service.target.submit(.scan(read)) { [self] (outcome: CallOutcome) in
      if case .failed(let failure) = outcome { return fail(APIError(failure)) }
      guard case .page(let page) = outcome else { fatalError("A read ended with the outcome of another call.") }
      let holdsValues: Bool = page.items.contains { (item: EncodedItem) in
        let protected: [AttributeMap.Element] = (try? residency.protected(of: item, table.definition.key)) ?? []
        return !protected.isEmpty && !protected.contains { $0.name == Residency.marker }
      }
      if holdsValues { return fail(.holdsWithheldValues(table: table.name)) }
      guard let last = page.last else { return body() }
      checkItems(of: table, from: RowKey(bytes: last.bytes + [0]), residency, then: body)
    }
  }
}

extension APIError {
  /// The text is ours: the service knows no such rules.
  fileprivate static func holdsWithheldValues(table name: String) -> APIError {
    .validation(
      "The table \(name) holds attributes that a residency rule withholds from this region. A new replica would not get "
        + "them, and its writes would remove them here. Remove the rule, add the replica, and then set the rule again.")
  }
}
