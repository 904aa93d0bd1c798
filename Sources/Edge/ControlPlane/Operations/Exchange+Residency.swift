internal import Catalog
internal import Coordinator
internal import Edge
internal import Items
internal import Messages

/// Refuses changes of replicas that would lose the attributes which a residency rule withholds.
extension Exchange {
  /// Calls `body` unless a new replica would cost the table its withheld attributes. A rule takes effect with the first
  /// replica. From then on the restricted region sends no such attributes, and a write in another region removes them.
  func checkResidency(ofSource table: Table, then body: @escaping () -> Void) {
    guard table.replicatedTo.isEmpty, let residency: Residency = table.residency,
      residency.rule(for: service.replicaPlaces.own) != nil
    else { return body() }
    checkItems(
      of: table, from: RowKey(table: table.id, hash: 0), residency, .holdsWithheldValues(table: table.name), then: body)
  }

  /// Calls `body` unless the items would live on in restricted regions without their withheld attributes.
  func checkResidency(ofDeleted table: Table, then body: @escaping () -> Void) {
    guard table.status != .deleting, let residency = table.residency, table.isLastWholeReplica(in: service.region)
    else { return body() }
    checkItems(
      of: table, from: RowKey(table: table.id, hash: 0), residency, .lastWholeReplica(table: table.name), then: body)
  }

  private func checkItems(
    of table: Table, from first: RowKey, _ residency: Residency, _ refusal: APIError, then body: @escaping () -> Void
  ) {
    let read = RangeRead(lower: first, upper: RowKey(table: TableID(table.id.rawValue + 1), hash: 0), consistent: true)
    service.target.submit(.scan(read)) { [self] (outcome: CallOutcome) in
      if case .failed(let failure) = outcome { return fail(APIError(failure)) }
      guard case .page(let page) = outcome else { fatalError("A read ended with the outcome of another call.") }
      let holdsValues: Bool = page.items.contains { (item: EncodedItem) in
        let protected: [AttributeMap.Element] = (try? residency.protected(of: item, table.definition.key)) ?? []
        return !protected.isEmpty && !protected.contains { $0.name == Residency.marker }
      }
      if holdsValues { return fail(refusal) }
      guard let last = page.last else { return body() }
      checkItems(of: table, from: RowKey(bytes: last.bytes + [0]), residency, refusal, then: body)
    }
  }
}

extension APIError {
  static func lastWholeReplica(table name: String) -> APIError {
    .validation(
      "This is the last replica of the table \(name) with the attributes that a residency rule withholds from the others. "
        + "First remove the restricted replicas, or add a replica in a region without a rule. If no item has such an "
        + "attribute, use DeleteTable in the replica's own region.")
  }

  /// The text is ours: the service knows no such rules.
  fileprivate static func holdsWithheldValues(table name: String) -> APIError {
    .validation(
      "The table \(name) holds attributes that a residency rule withholds from this region. A new replica would not get "
        + "them, and its writes would remove them here. Remove the rule, add the replica, and then set the rule again.")
  }
}
