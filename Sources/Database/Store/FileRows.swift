/// What a store has in its files.
struct FileSources {
  var reader: RowReader
  /// Oldest first. They are newer than the database.
  var sorted: [SortedFile] = []
  /// Nil where no row is appended.
  var appended: (index: AppendedIndex, reader: AppendedReader)?
  /// Whether the database holds rows too that would be appended today.
  var isMixed = false

  func get(_ key: [UInt8]) throws(StoreError) -> [UInt8]? {
    if let appended, appended.index.keys.hold(key) {
      let cursor = try AppendedCursor(appended.index, appended.reader, from: key, to: key + [0], reverse: false)
      if !cursor.isAtEnd { return [UInt8](copying: cursor.value) }
      guard isMixed else { return nil }
    }
    return try getUnappended(key)
  }

  func getUnappended(_ key: [UInt8]) throws(StoreError) -> [UInt8]? {
    switch try sorted.find(key) {
    case .value(let value): value
    case .deleted: nil
    case .absent: try reader.get(key)
    }
  }

  func rows(from: [UInt8], to: [UInt8]?, reverse: Bool) throws(StoreError) -> FileRows {
    var cursor: AppendedCursor?
    if let (index, appendedReader) = appended, index.keys.meet(from: from, to: to) {
      if !index.isEmpty { cursor = try AppendedCursor(index, appendedReader, from: from, to: to, reverse: reverse) }
      if !isMixed, index.keys.include(from: from, to: to) {
        return FileRows(nil, try LayeredRows([], from: from), cursor, reverse: reverse)
      }
    }
    let database: RowCursor = try reader.range(from: from, to: to, reverse: reverse)
    do throws(StoreError) {
      let layers: LayeredRows = try LayeredRows(sorted, above: database, from: from, to: to, reverse: reverse)
      return FileRows(database, layers, cursor, reverse: reverse)
    } catch {
      database.finish()
      throw error
    }
  }
}

/// Appended rows and all others as one ordered sequence; no key is in both.
struct FileRows {
  private let database: RowCursor?
  private var layers: LayeredRows
  private var appended: AppendedCursor?
  private let isReverse: Bool
  private var isAppendedNext = false

  /// - Parameter database: the lowest of the layers.
  init(_ database: RowCursor?, _ layers: LayeredRows, _ appended: AppendedCursor?, reverse: Bool) {
    self.database = database
    self.layers = layers
    self.appended = appended
    isReverse = reverse
    choose()
  }

  var isAtEnd: Bool { !isAppendedNext && layers.isAtEnd }

  /// Valid until the cursor moves.
  var key: UnsafeRawBufferPointer { isAppendedNext ? appended!.key : layers.key }
  var value: UnsafeRawBufferPointer { isAppendedNext ? appended!.value : layers.value! }

  mutating func advance() throws(StoreError) {
    if isAppendedNext { try appended?.advance() } else { try layers.advance() }
    choose()
  }

  func finish() { database?.finish() }

  private mutating func choose() {
    isAppendedNext = false
    guard let appended, !appended.isAtEnd else { return }
    isAppendedNext = true
    guard !layers.isAtEnd else { return }
    let order = compareBytes(appended.key, layers.key)
    isAppendedNext = isReverse ? order > 0 : order < 0
  }
}
