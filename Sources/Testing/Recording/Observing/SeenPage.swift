internal import CallAnalysis
internal import Expressions
internal import Items
internal import TableKit

/// What one call of a query or scan asked for and read.
struct SeenPage: Sendable {
  enum Form: Sendable { case prefix, between, above, below }

  struct Rows: Sendable {
    var item: AttributeMap
    var count: Int
    var isFilteredOut = false
    /// What the answer did not show of each row.
    var hiddenBytes = 0

    var rowBytes: Int { item.sizeBytes + hiddenBytes }
  }

  var bound: (form: Form, value: AttributeValue)?
  /// PartiQL can read several at once.
  var partitions = 1
  var descends = false
  var continues = false
  var rows: [Rows] = []

  var rowCount: Int { rows.sum(\.count) }
  var bytes: Int { rows.sum { $0.count * $0.rowBytes } }
}

extension Access {
  /// Whether an answer shows all that its rows hold.
  var showsRows: Bool { projection.isEmpty && options["Select"]?.text != "COUNT" }

  /// The consumed capacity tells the size of what a filter or a projection has hidden.
  mutating func readPage(_ answer: JSONValue, items: [AttributeMap], units: Double) {
    let shown = answer["Count"]?.integer ?? items.count
    page.rows = Representatives.of(items, size: \.sizeBytes).map {
      SeenPage.Rows(item: whole($0.value), count: $0.count)
    }
    let bare = whole(AttributeMap())
    if shown > items.count { page.rows = [SeenPage.Rows(item: bare, count: shown)] }
    let most = Int(units * (options["ConsistentRead"]?.bool == true ? 1 : 2)) * 4096
    let least = most - 4096 * page.partitions
    var scanned = answer["ScannedCount"]?.integer ?? shown
    if isStatement, condition != nil {
      let rowBytes = shown > 0 && showsRows ? page.bytes / shown : 1024
      let guess = shown + (least > page.bytes ? (least - page.bytes) / rowBytes + 1 : 0)
      scanned = min(guess, options["Limit"]?.integer ?? .max)
      if table.primary.holds(keyed) { scanned = min(scanned, page.partitions) }
    }
    if scanned > shown { page.rows.append(SeenPage.Rows(item: bare, count: scanned - shown, isFilteredOut: true)) }
    let hiding = page.rows.indices.filter { !showsRows || page.rows[$0].isFilteredOut }
    // The capacity of such an index may include reads of the table.
    guard !hiding.isEmpty, !source.isLocal || source.included == nil else { return }
    let each = ((max(least, page.bytes) + most) / 2 - page.bytes) / hiding.sum { page.rows[$0].count }
    for place in hiding { page.rows[place].hiddenBytes = min(max(each, 0), RecordingLimits.paddingBytesMax) }
  }

  /// The row with every key that it needs.
  private func whole(_ row: AttributeMap) -> AttributeMap {
    var row = row
    // PartiQL lifts nested columns to the top.
    for path in projection where isStatement && !path.isTopLevel && !path.hasIndex {
      guard case .name(let label)? = path.components.last, let value = row[label] else { continue }
      row[label] = nil
      row.place(value, at: path.components[...])
    }
    for key in table.primary.keys + source.keys where row[key.name] == nil {
      row[key.name] = keyed[key.name] ?? .text("unknown")
    }
    return row
  }
}

extension AttributeMap {
  fileprivate mutating func place(_ value: AttributeValue, at path: ArraySlice<DocumentPath.Component>) {
    guard case .name(let name)? = path.first else { return }
    var inner = if case .map(let map)? = self[name] { map } else { AttributeMap() }
    inner.place(value, at: path.dropFirst())
    self[name] = path.count == 1 ? value : .map(inner)
  }
}
