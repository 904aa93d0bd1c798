internal import Bytes
internal import Digests
package import DocumentKit
internal import FHIRKit
internal import FHIRSearch
internal import Items
internal import ObjectStores
internal import PostgreSQL
internal import StoreSupport

/// Compares a datastore's log with its bucket and its index. It leaves out writes that come after its start.
package struct LogCheck {
  private static let digests = """
    SELECT encode(sha256(convert_to(body, 'UTF8')), 'hex') FROM versions WHERE number > $1 AND number <= $2
    ORDER BY number
    """
  private static let wrongResources = """
    SELECT count(*) FROM resources FULL JOIN (
      SELECT number FROM (SELECT DISTINCT ON (serial) number, method FROM versions ORDER BY serial, number DESC) newest
      WHERE method <> 'DELETE') wanted ON wanted.number = resources.number
    WHERE wanted.number IS NULL OR resources.number IS NULL
    """

  private let store: ResourceStore
  private let head: LogHead
  private let files: any FileLookup
  private let check: StoreCheck

  private var index: IndexSchema { store.stores.index(origin: head.origin) }
  private var name: String { "datastore/\(store.id)" }

  package init(_ store: ResourceStore, files: any FileLookup, _ check: StoreCheck) async throws {
    self.store = store
    self.files = files
    self.check = check
    head = try await store.log.head().value
  }

  /// Returns whether log and index are whole.
  package func run() async throws -> Bool {
    // The index may be the last copy of what the log lacks, so it stays then.
    guard try await isLogWhole() else { return false }
    if check.repairs { try await fillIndex() }
    guard try await areErasuresFinished() else { return false }
    if try await isIndexRight() { return true }
    if try await store.log.head().value.lastErasure != head.lastErasure {
      return try await Self(store, files: files, check).run()
    }
    if check.repairs {
      try await store.dropIndex()
      try await fillIndex()
      check.result.repaired += 1
    } else {
      check.add(.differs, name, "its index in PostgreSQL differs from its log")
    }
    return check.repairs
  }

  /// Until then, the log has versions that the index lacks.
  private func areErasuresFinished() async throws -> Bool {
    func isOpen(_ name: String) async throws -> Bool {
      try await store.log.catalogue.get(name, in: store.log.openErasures) != nil
    }
    let names = try await store.log.catalogue.all(store.log.openErasures).map(\.name)
    guard let open = try await check.lasting(names, look: { try await isOpen($0) ? $0 : nil }).first else {
      return true
    }
    if check.repairs { try await LogErasure(store).finish().forEach(StoreCheck.tell) }
    if try await isOpen(open) {
      check.add(.differs, name, "the erasure of a patient is unfinished")
      return false
    }
    check.result.repaired += 1
    return true
  }

  private func isLogWhole() async throws -> Bool {
    let earlier = check.result.findings.count
    var reached = 0
    for try await row in ShelfCursor(store.log.commits, in: store.log.catalogue) {
      guard row.value.start.count < head.mark.count else { break }
      check.count()
      noteLoss(after: reached, through: row.value.start.count)
      if row.attachment.isEmpty { try await checkObject(of: row) }
      reached = row.value.end.count
    }
    noteLoss(after: reached, through: head.mark.count)
    return check.result.findings.count == earlier
  }

  private func noteLoss(after start: Int, through end: Int) {
    guard start < end else { return }
    check.add(.missing, name, "its log lacks the versions \(start + 1) to \(end); restore it from a backup")
  }

  private func checkObject(of row: CommitLog.Row) async throws {
    let commit = row.value
    let key = CommitLog.prefix(head.origin) + commit.body.objectName
    let state = try await files.state(
      of: key, in: store.stores.settings.bucket, size: commit.body.packedBytes, sha256: commit.body.sha256,
      writtenMs: nil)
    guard state.isWrong, try await store.log.rewritten(row) == nil else { return }
    guard let packed = try await packedFromIndex(commit) else {
      return noteLoss(after: commit.start.count, through: commit.end.count)
    }
    guard check.repairs else { return check.add(.differs, name, "only its index has the write \(key)") }
    try await store.log.bucket.put(packed, at: key, type: "application/zstd", sha256: commit.body.sha256)
    check.result.repaired += 1
  }

  /// Nil unless the index gives exactly the bytes that were lost.
  private func packedFromIndex(_ commit: CommitRecord) async throws -> [UInt8]? {
    let text = try await index.inspect { _, connection in
      let rows = try connection.query(
        "SELECT * FROM versions WHERE number > $1 AND number <= $2 ORDER BY number",
        [.integer(commit.start.count), .integer(commit.end.count)])
      var entries = [LogEntry](repeating: .blank, count: commit.body.changeCount)
      for version in (0..<rows.count).map({ ResourceVersion(rows, $0) }) {
        entries[version.number - commit.start.count - 1] = .change(try ResourceChange(version))
      }
      return entries.flatMap(\.lines)
    }
    let packed = try Zstandard.packed(text ?? [])
    return SHA256.hash(packed).hexadecimal == commit.body.sha256 ? packed : nil
  }

  private func fillIndex() async throws {
    try await store.fillIndex { indexed, total in check.progress("\(indexed) of \(total) versions indexed") }
  }

  private func isIndexRight() async throws -> Bool {
    let behind = try await check.lasting([head.mark]) { try await isIndex(atLeastAt: $0) ? nil : $0 }
    guard behind.isEmpty else { return false }
    var reached = LogMark()
    while reached.count < head.mark.count {
      check.progress("\(reached.count) of \(head.mark.count) versions compared with the index")
      let stretch = try await store.log.stretch(from: reached, origin: head.origin)
      guard stretch.end != reached, try await isIndexed(stretch) else { return false }
      reached = stretch.end
    }
    return try await index.inspect { try $1.query(Self.wrongResources).integer(0, 0) == 0 } ?? false
  }

  /// In this order, the index is ahead of the log only after a restore.
  private func isIndex(atLeastAt needed: LogMark) async throws -> Bool {
    guard let mark = try await index.inspect({ mark, _ in mark }) else { return false }
    let end = try await store.log.head().value.mark
    return mark == end || mark.count >= needed.count && mark.count < end.count
  }

  private func isIndexed(_ stretch: LogStretch) async throws -> Bool {
    let start = stretch.start.count
    let end = min(stretch.end.count, head.mark.count)
    let wanted = stretch.written.map(\.version).filter { $0.number <= end }.map { SHA256.hash($0.body).hexadecimal }
    let found = try await index.inspect { _, connection in
      let rows = try connection.query(Self.digests, [.integer(start), .integer(end)])
      return (0..<rows.count).compactMap { rows.text($0, 0) }
    }
    return found == wanted
  }
}

extension ResourceChange {
  fileprivate init(_ made: ResourceVersion) throws {
    self.init(
      key: made.key, version: made.version, method: made.method, owner: made.owner,
      serial: made.serial == made.number ? nil : made.serial, patients: made.patients,
      resource: made.isDeletion ? .null : try made.resource().unstamped)
  }
}
