extension TableReplica {
  /// Stands in ``addedAtMs`` while a new replica waits for that region's items. Earlier releases read it as a time long ago.
  static let awaitedMark: UInt64 = 1

  public var isAwaited: Bool { status == .creating && addedAtMs == Self.awaitedMark }
}

extension Table {
  /// Whether this is a new replica to which another region has not sent all its items yet.
  public var awaitsItems: Bool { status != .deleting && replicas.contains(where: \.isAwaited) }

  /// The table as a coordinator offers it. Commands of the catalog go by ``shown``: other regions may change a waiting replica.
  public var offered: Table {
    var table: Table = shown
    if awaitsItems { table.status = .creating }
    return table
  }
}
