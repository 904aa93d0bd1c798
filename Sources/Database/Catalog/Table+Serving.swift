extension Table {
  /// Whether this is a new replica to which another region has not sent all its items yet.
  public var awaitsItems: Bool { status != .deleting && replicas.contains(where: \.isAwaited) }

  /// Whether a new replica has got all items from another region than that one, or waits for another.
  public func hasSource(besides region: String) -> Bool {
    replicas.contains { $0.region != region && ($0.isAwaited || $0.status == .active) }
  }

  /// The table as a coordinator offers it. Commands of the catalog go by ``shown``: other regions may change a waiting replica.
  public var offered: Table {
    var table: Table = shown
    if awaitsItems { table.status = .creating }
    return table
  }
}
