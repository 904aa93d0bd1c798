/// The rows of sorted files and of the database below them, as one ordered sequence. The newest file wins.
struct LayeredRows {
  /// Newest first.
  private var cursors: [SortedCursor] = []
  private let database: RowCursor?
  private let isReverse: Bool
  private let showsTombstones: Bool
  /// The cursor that has the next row; nil if the database has it.
  private var first: SortedCursor?

  /// - Parameters:
  ///   - files: oldest first.
  ///   - database: before its first row, with the same bounds. Its owner finishes it.
  init(
    _ files: [SortedFile], above database: RowCursor? = nil, from: [UInt8], to: [UInt8]? = nil, reverse: Bool = false,
    showsTombstones: Bool = false
  ) throws(StoreError) {
    self.database = database
    isReverse = reverse
    self.showsTombstones = showsTombstones
    for file: SortedFile in files.reversed() where file.meets(from: from, to: to) {
      let cursor: SortedCursor = try SortedCursor(file, from: from, to: to, reverse: reverse)
      if !cursor.isAtEnd { cursors.append(cursor) }
    }
    try database?.advance()
    try settle()
  }

  var isAtEnd: Bool { first == nil && (database?.isAtEnd ?? true) }

  /// Valid until the next ``advance()``. The value is nil for a tombstone.
  var key: UnsafeRawBufferPointer { first?.key ?? database!.key }
  var value: UnsafeRawBufferPointer? { if let first { first.value } else { database!.value } }

  mutating func advance() throws(StoreError) {
    if let first { try first.advance() } else { try database?.advance() }
    try settle()
  }

  private mutating func settle() throws(StoreError) {
    if cursors.isEmpty { return }
    first = try choose()
    while !showsTombstones, let tombstone = first, tombstone.value == nil {
      try tombstone.advance()
      first = try choose()
    }
  }

  /// Also moves older layers past a key that a newer one has.
  private func choose() throws(StoreError) -> SortedCursor? {
    var best: Int = -1
    var bestKey: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)
    for index: Int in cursors.indices where !cursors[index].isAtEnd {
      let order: Int32 = best < 0 ? -1 : order(cursors[index].key, bestKey)
      if order < 0 { (best, bestKey) = (index, cursors[index].key) }
      if order == 0 { try cursors[index].advance() }
    }
    guard best >= 0 else { return nil }
    guard let database, !database.isAtEnd else { return cursors[best] }
    let order: Int32 = order(database.key, bestKey)
    if order == 0 { try database.advance() }
    return order < 0 ? nil : cursors[best]
  }

  /// Below zero if `left` comes first.
  private func order(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int32 {
    isReverse ? compareBytes(right, left) : compareBytes(left, right)
  }
}
