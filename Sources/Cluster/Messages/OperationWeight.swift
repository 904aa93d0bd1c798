import Items

/// What an operation asks of the loop that takes it in.
extension Operation {
  /// True if it changes nothing, so that nobody misses it when its asker has gone.
  public var isRead: Bool {
    switch self {
    case .get, .range, .stream, .catalogRead, .sizes: true
    default: false
    }
  }

  /// Bytes that are looked at when it is taken in, roughly.
  public var bytesCarried: Int {
    switch self {
    case .write(let write):
      if case .put(let item) = write.action { item.bytes.count } else { 4 << 10 }
    case .index(let batch): batch.changes.count << 9
    case .region(let batch): batch.changes.count << 9
    default: 0
    }
  }
}
