extension Table {
  /// Whether this is a new replica to which another region has not sent all its items yet.
  ///
  /// Only such a table has replicas in its first settings. Nothing changes its settings while it waits: clients cannot use it,
  /// and the other regions hold their changes back.
  public var awaitsItems: Bool {
    settingsVersion == 1 && status == .active && replicas.contains { $0.status == .creating }
  }

  /// The table as a coordinator offers it. Commands of the catalog go by ``shown``, because every release must apply them alike.
  public var offered: Table {
    var table: Table = shown
    if awaitsItems { table.status = .creating }
    return table
  }
}
