import Items

/// What an operation asks of the loop that takes it in.
extension Operation {
  /// Operations that move so many bytes give way to smaller ones, in coordinators and in nodes.
  public static let largeBytesMin = 16 << 10

  /// True if it changes nothing, so that nobody misses it when its asker has gone.
  public var isRead: Bool {
    switch self {
    case .get, .range, .stream, .catalogRead, .sizes: true
    case .feature(let request): request.has(.readOnly)
    default: false
    }
  }

  /// Bytes that are looked at when it is taken in, roughly.
  public var bytesCarried: Int {
    switch self {
    case .write(let write): write.bytesCarried
    case .feature(let request): request.bytesCarried
    case .index(let batch): batch.changes.count << 9
    case .region(let batch): batch.changes.count << 9
    case .relay(let bytes): bytes.count
    default: 0
    }
  }
}

extension ItemWrite {
  var bytesCarried: Int {
    if case .put(let item) = action { item.bytes.count } else { 4 << 10 }
  }
}
