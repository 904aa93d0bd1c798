internal import Catalog
internal import Coordinator
internal import DataAPI
internal import Items
internal import Messages
internal import Settings

/// Refuses changes of replicas that would lose or disclose the attributes which a residency rule withholds.
extension Exchange {
  /// Calls `body` unless a new replica would cost the table its withheld attributes. A rule takes effect with the first
  /// replica. From then on the restricted region sends no such attributes, and a write in another region removes them.
  /// It sends no masks either, and cannot tell whether a whole replica still lives to send them.
  func checkResidency(ofSource table: Table, then body: @escaping () -> Void) {
    guard let residency = table.residency, residency.rule(for: service.replicaPlaces.own) != nil else { return body() }
    checkItems(of: table, residency, then: body) { isMasked in
      if isMasked { return .holdsOnlyCopies(table: table.name) }
      return table.replicatedTo.isEmpty ? .holdsWithheldValues(table: table.name) : nil
    }
  }

  /// Calls `body` unless the items could live on in restricted regions without their withheld attributes. Another whole
  /// replica does not count: its region may be deleting it too.
  func checkResidency(ofDeleted table: Table, then body: @escaping () -> Void) {
    guard table.status != .deleting, !table.awaitsItems, let residency = table.residency,
      residency.rule(for: service.region) == nil,
      table.replicas.contains(where: {
        [.active, .creating].contains($0.status) && residency.rule(for: $0.region) != nil
      })
    else { return body() }
    let refusal: APIError =
      table.isLastWholeReplica(in: service.region)
      ? .lastWholeReplica(table: table.name) : .wholeReplica(table: table.name)
    checkItems(of: table, residency, then: body) { isMasked in isMasked ? nil : refusal }
  }

  /// Calls `body` unless the region's rule looks misspelt. What has reached a region cannot be taken back.
  func checkSpelling(of table: Table, for region: String, then body: @escaping () -> Void) {
    guard let rule = table.residency?.rule(for: region), rule.otherwise == .keep, !table.awaitsItems,
      table.status == .active || table.status == .updating, !table.replicatedTo.contains(region)
    else { return body() }
    var spelling = SpellingCheck(
      rule.attributes.filter { $0.treatment != .keep }.map(\.name),
      others: rule.attributes.map(\.name) + table.definition.attributes.map(\.name))
    var pagesLeft = 16
    scan(table) { items, next in
      spelling.see(Set(items.flatMap { (try? $0.decode())?.elements.map(\.name) ?? [] }))
      pagesLeft -= 1
      if let next, pagesLeft > 0, !spelling.unmatched.isEmpty { return next() }
      for case (let typed, let meant?) in spelling.unmatched {
        return self.fail(.misspeltRule(of: region, typed: typed, meant: meant))
      }
      body()
    }
  }

  /// - Parameter refusal: judges each item that has withheld attributes or their masks.
  private func checkItems(
    of table: Table, _ residency: Residency, then body: @escaping () -> Void,
    refusal: @escaping (_ isMasked: Bool) -> APIError?
  ) {
    scan(table) { [self] items, next in
      for item in items {
        let protected: [AttributeMap.Element] = (try? residency.protected(of: item, table.definition.key)) ?? []
        let isMasked = protected.contains { $0.name == Residency.marker }
        if !protected.isEmpty, let error = refusal(isMasked) { return fail(error) }
      }
      (next ?? body)()
    }
  }

  /// - Parameter take: gets a page, and the call that reads the next one if there is any.
  private func scan(
    _ table: Table, from start: RowKey? = nil, take: @escaping ([EncodedItem], _ next: (() -> Void)?) -> Void
  ) {
    let first = start ?? RowKey(table: table.id, hash: 0)
    let read = RangeRead(lower: first, upper: RowKey(table: TableID(table.id.rawValue + 1), hash: 0), consistent: true)
    service.target.submit(.scan(read)) { [self] (outcome: CallOutcome) in
      if case .failed(let failure) = outcome { return fail(APIError(failure)) }
      guard case .page(let page) = outcome else { fatalError("A read ended with the outcome of another call.") }
      guard let last = page.last else { return take(page.items, nil) }
      take(page.items) { self.scan(table, from: RowKey(bytes: last.bytes + [0]), take: take) }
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

  static func wholeReplica(table name: String) -> APIError {
    .validation(
      "This replica of the table \(name) has attributes that a residency rule withholds from another. Remove it with "
        + "UpdateTable in a region that keeps whole items, or first remove the restricted replicas.")
  }

  fileprivate static func misspeltRule(of region: String, typed: String, meant: String) -> APIError {
    .validation(
      "The residency rule for \(region) withholds '\(typed)', but the items that were read have only '\(meant)'. "
        + "Correct the rule, or list '\(meant)' under 'keep' if that region may have it. Then restart the nodes.")
  }

  fileprivate static func holdsOnlyCopies(table name: String) -> APIError {
    .validation(
      "This region has masked items of the table \(name). A new replica could show the masked ones as whole. Add it in a "
        + "region without a residency rule. If none is left, restore the table from the backup of such a region.")
  }

  /// The text is ours: the service knows no such rules.
  fileprivate static func holdsWithheldValues(table name: String) -> APIError {
    .validation(
      "The table \(name) holds attributes that a residency rule withholds from this region. A new replica would not get "
        + "them, and its writes would remove them here. Remove the rule, add the replica, and then set the rule again.")
  }
}
