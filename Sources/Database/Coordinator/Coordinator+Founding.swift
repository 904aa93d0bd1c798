import Bytes
import Catalog
import Messages

/// If all nodes of a region lose their data, they found it anew. New tables then get the ids of the lost ones.
extension Coordinator {
  /// Drops the catalog, and the calls that were made from it, if the answer cannot follow from it.
  ///
  /// - Parameter answer: to a strong read that began after the present catalog was known.
  func noticeFounding(_ answer: Answer) {
    guard case .catalog(let bytes?) = answer, let read: Catalog = try? Catalog(bytes), !canFollow(read) else { return }
    catalog = read
    foundings += 1
    expire(calls.keys.ordered())
  }

  private func canFollow(_ read: Catalog) -> Bool {
    guard read.version > catalog.version else {
      return read.version == catalog.version && read.tables.map(\.uniqueID) == catalog.tables.map(\.uniqueID)
    }
    // An id is never used twice.
    return read.tables.allSatisfy { table in
      catalog.table(table.id).map { $0.name == table.name && $0.createdAtMs == table.createdAtMs } ?? true
    }
  }
}
