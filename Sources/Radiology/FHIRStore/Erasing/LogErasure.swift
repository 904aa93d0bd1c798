internal import DocumentKit
internal import Environment
package import Items
internal import ObjectStores
internal import StoreSupport

/// Takes erased versions out of the files. Their erasure is committed before, so readers have lost them already.
///
/// Each step may be repeated, and may run in several processes at once.
package struct LogErasure {
  /// The log is read once for this many objects.
  private static let objectsAtOnce = 100_000

  private let store: ResourceStore
  private let origin: String

  private var log: CommitLog { store.log }

  package init(_ store: ResourceStore) async throws {
    self.store = store
    origin = try await store.log.head().value.origin
  }

  /// Finishes each committed erasure. Returns sentences on what remains.
  package func finish() async throws -> [String] {
    let open = try await log.catalogue.all(log.openErasures)
    if open.isEmpty { return [] }
    for erasure in open {
      let entries = try await log.entries(of: log.commit(of: erasure.value.number), origin: origin)
      try await blank(entries.flatMap { $0.erased ?? [] })
    }
    try await store.fillIndex()
    let scrub = store.stores.scrub(origin: origin)
    try await scrub.dropOutdated()
    try await store.fillIndex()
    guard let remains = try await scrub.rewriteFiles() else {
      return [
        "PostgreSQL keeps deleted rows of the FHIR index for an old transaction or a replication slot. "
          + "End that, and run 'gantry cluster check --repair'."
      ]
    }
    for erasure in open { _ = try await log.catalogue.commit([erasure.removal]) }
    return remains
  }

  /// Deletes the objects that have such a resource, and whose writer died before their commit.
  package func deleteOrphans(with isErased: (JSONValue) -> Bool) async throws {
    var position: String? = ""
    while let after = position {
      let (objects, isLast) = try await log.bucket.list(
        CommitLog.prefix(origin), after: after, limit: Self.objectsAtOnce)
      var unused = Set(objects.map(\.name).filter { !$0.contains(CommitBody.rewriteMark) })
      let count = try await removeUsed(from: &unused, after: 0)
      var orphans: Set<String> = []
      for key in unused where try await resources(inObject: key).contains(where: isErased) { orphans.insert(key) }
      if !orphans.isEmpty {
        // A writer that is still alive has committed by now, or must plan again.
        try await store.write { $0.erase([]) }
        _ = try await removeUsed(from: &orphans, after: count)
        for key in orphans { try await log.bucket.delete(key) }
      }
      position = isLast ? nil : objects.last?.name
    }
  }

  private func blank(_ numbers: [Int]) async throws {
    let erased = Set(numbers)
    var reached = 0
    for number in numbers.sorted() where number > reached {
      try await DocumentCatalogue.retrying {
        let row = try await log.commit(of: number)
        reached = row.value.end.count
        return try await log.rewrite(row, without: erased, origin: origin)
      }
    }
  }

  /// Returns how far it has read the log.
  private func removeUsed(from keys: inout Set<String>, after count: Int) async throws -> Int {
    var reached = count
    var rows = log.rows(after: count)
    while !keys.isEmpty, let row = try await rows.next() {
      keys.remove(CommitLog.prefix(origin) + row.value.body.id)
      reached = row.value.end.count
    }
    return reached
  }

  private func resources(inObject key: String) async throws -> [JSONValue] {
    do {
      return try LogEntry.all(in: Zstandard.unpacked(try await log.bucket.get(key))).compactMap {
        if case .change(let change) = $0 { change.resource } else { nil }
      }
    } catch let error as ObjectStoreError where error.code == "NoSuchKey" {
      return []
    }
  }
}
