internal import Items
internal import Messages

/// The capacity units of a transaction, by table. An item costs twice the units of a plain operation.
///
/// `tables` has the table of each item, in the order of the request.
struct TransactionCapacity {
  /// In the order in which the tables first appear.
  private var consumed: [ConsumedCapacity] = []

  /// What a write must return, so that its units can be counted.
  static func images(_ detail: ConsumedCapacity.Detail, of table: TableHandle) -> ReturnedImages {
    if detail == .none { return [] }
    return table.writtenIndexes.isEmpty ? .oldSize : [.oldSize, .old, .new]
  }

  init(of success: TransactionSuccess, _ tables: [TableHandle]) {
    switch success {
    case .committed(let answers): for (answer, table) in zip(answers, tables) { addWrite(answer, table) }
    case .repeated(let sizes): for (size, table) in zip(sizes, tables) { addRead(bytes: Int(size), table) }
    }
  }

  init(ofReading items: [EncodedItem?], _ tables: [TableHandle]) {
    for (item, table) in zip(items, tables) { addRead(bytes: item?.sizeBytes ?? 0, table) }
  }

  func writeMember(_ detail: ConsumedCapacity.Detail, to writer: inout JSONWriter) {
    guard detail != .none else { return }
    writer.key("ConsumedCapacity")
    writer.beginArray()
    for table in consumed { table.write(detail, to: &writer) }
    writer.endArray()
  }

  /// Indexes are written once, after the commit.
  private mutating func addWrite(_ answer: WriteAnswer, _ table: TableHandle) {
    var part: ConsumedCapacity = ConsumedCapacity(of: answer, table)
    part.units *= 2
    part.kind = .write
    add(part)
  }

  private mutating func addRead(bytes: Int, _ table: TableHandle) {
    let units: Double = 2 * ConsumedCapacity.read(bytes: bytes, consistent: true)
    add(ConsumedCapacity(table: table.name, units: units, kind: .read))
  }

  private mutating func add(_ part: ConsumedCapacity) {
    guard let known = consumed.firstIndex(where: { $0.table == part.table }) else { return consumed.append(part) }
    consumed[known].add(part)
  }
}
