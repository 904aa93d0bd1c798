internal import Bytes
internal import Dates
internal import Digests
internal import DocumentKit
internal import Environment
internal import FHIRModel
internal import OS
internal import ObjectStores
internal import StoreSupport

/// The truth of one datastore: all its writes, in one order. A write of any size is one row, so it is atomic.
struct CommitLog: Sendable {
  typealias Head = Shelf<LogHead>.Row
  typealias Row = Shelf<CommitRecord>.Row

  struct Staged {
    let body: CommitBody
    let attachment: [UInt8]
    /// Nil unless its last entry is an erasure.
    let erased: [Int]?
  }

  private static let attachmentBytesMax = 32 << 10
  private static let stretchBytes = 2 << 20
  private static let deletesPerCommit = 25

  let catalogue: DocumentCatalogue
  let bucket: S3Bucket
  let datastore: String

  private var heads: Shelf<LogHead> { Shelf("fhir/log/\(datastore)", prefix: "head") }
  /// A row's name is the count at its start.
  var commits: Shelf<CommitRecord> { Shelf("fhir/log/\(datastore)", prefix: "commit/") }
  var openErasures: Shelf<OpenErasure> { Shelf("fhir/log/\(datastore)", prefix: "erasure/") }

  var creation: CatalogueChange { heads.row("", LogHead(origin: DocumentContent.newID())).replacing(nil) }

  func head() async throws -> Head {
    guard let head = try await catalogue.get("", in: heads) else {
      throw FHIRRefusal(404, "not-found", "There is no such datastore.")
    }
    return head
  }

  /// Packs the entries, and stores them as an object if they are large. Nobody sees them yet.
  ///
  /// - Parameter old: the body that they replace.
  func stage(_ entries: [LogEntry], origin: String, replacing old: CommitBody? = nil) async throws -> Staged {
    let text = entries.flatMap(\.lines)
    let packed = try Zstandard.packed(text)
    let body = CommitBody(
      id: old?.id ?? DocumentContent.newID(), changeCount: entries.count, bytes: text.count, packedBytes: packed.count,
      sha256: SHA256.hash(packed).hexadecimal, rewrite: old.map { _ in DocumentContent.newID() })
    let isLarge = packed.count > Self.attachmentBytesMax
    if isLarge {
      try await bucket.put(
        packed, at: Self.prefix(origin) + body.objectName, type: "application/zstd", sha256: body.sha256)
    }
    return Staged(body: body, attachment: isLarge ? [] : packed, erased: entries.last?.erased)
  }

  func discard(_ staged: Staged, origin: String) async throws {
    if staged.attachment.isEmpty { try await bucket.delete(Self.prefix(origin) + staged.body.objectName) }
  }

  /// Nil if another commit was quicker. If it throws, the outcome is unknown.
  func append(_ staged: Staged, to head: Head, with companions: [CatalogueChange]) async throws -> CommitRecord? {
    let timeMs = max(EpochTime.nowMs, head.value.timeMs + 1)
    let record = CommitRecord(start: head.value.mark, timeMs: timeMs, body: staged.body)
    let row = commits.row(Self.name(record.start.count), record, attachment: staged.attachment)
    let moved = head.with {
      $0.mark = record.end
      $0.timeMs = timeMs
      if staged.erased != nil { $0.lastErasure = record.end.count }
    }
    var changes = [moved.replacing(head), row.replacing(nil)] + companions
    if staged.erased?.isEmpty == false {
      changes.append(openErasures.row(row.name, OpenErasure(number: record.end.count)).replacing(nil))
    }
    if try await catalogue.commit(changes, usesToken: false) { return record }
    // A request that is sent again may lose against itself.
    return try await catalogue.get(row.name, in: commits)?.value.end == record.end ? record : nil
  }

  /// The next commits. It is empty if none follows this mark.
  func stretch(from start: LogMark, origin: String) async throws -> LogStretch {
    var stretch = LogStretch(from: start)
    for try await row in rows(after: start.count) {
      guard row.value.start == stretch.end, stretch.bytes < Self.stretchBytes else { break }
      stretch.append(row.value, try await entries(of: row, origin: origin))
    }
    return stretch
  }

  func rows(after count: Int) -> ShelfCursor<CommitRecord> {
    ShelfCursor(commits, in: catalogue, names: Self.name(count)...Self.name(.max))
  }

  /// The commit that has this version. Throws if the log has a gap there.
  func commit(of number: Int) async throws -> Row {
    var rows = ShelfCursor(
      commits, in: catalogue, names: Self.name(0)...Self.name(number - 1), isDescending: true, pageRows: 1)
    guard let row = try await rows.next(), row.value.end.count >= number else {
      throw CommandError(
        "the table \(catalogue.table) lacks the write after version \(number - 1); restore it from a backup")
    }
    return row
  }

  func erase(origin: String) async throws {
    while true {
      let rows = ShelfCursor(commits, in: catalogue, pageRows: Self.deletesPerCommit).prefix(Self.deletesPerCommit)
      let removals = try await rows.reduce(into: []) { $0.append($1.removal) }
      if removals.isEmpty { break }
      _ = try await catalogue.commit(removals, usesToken: false)
    }
    try await bucket.visit(Self.prefix(origin)) { try await bucket.delete($0.name) }
  }

  /// Puts blanks in the place of these versions. False if another erasure has changed the row.
  func rewrite(_ row: Row, without erased: Set<Int>, origin: String) async throws -> Bool {
    // Once the row has changed, no other erasure can commit one of these.
    let outdated = try await bucket.list(Self.prefix(origin) + row.value.body.id, limit: .max).objects
    let entries = try await zip((row.value.start.count + 1)..., entries(of: row, origin: origin)).map {
      erased.contains($0) ? LogEntry.blank : $1
    }
    let staged = try await stage(entries, origin: origin, replacing: row.value.body)
    let record = CommitRecord(start: row.value.start, timeMs: row.value.timeMs, body: staged.body)
    guard try await catalogue.commit([commits.row(row.name, record, attachment: staged.attachment).replacing(row)])
    else { return false }
    for object in outdated { try await bucket.delete(object.name) }
    return true
  }

  func entries(of row: Row, origin: String) async throws -> [LogEntry] {
    let body = row.value.body
    let key = Self.prefix(origin) + body.objectName
    var packed = row.attachment
    do { if packed.isEmpty { packed = try await bucket.get(key, 0..<body.packedBytes) } } catch {
      guard let newer = try await rewritten(row) else { throw error }
      return try await entries(of: newer, origin: origin)
    }
    let text = SHA256.hash(packed).hexadecimal == body.sha256 ? Zstandard.unpacked(packed, size: body.bytes) : []
    guard !text.isEmpty else { throw CommandError("the write \(key) is damaged; restore it from a backup") }
    return try LogEntry.all(in: text)
  }

  /// Nil unless an erasure has replaced the row since it was read.
  func rewritten(_ row: Row) async throws -> Row? {
    let now = try await catalogue.get(row.name, in: commits)
    return now?.value.end == row.value.end && now?.value.body.rewrite != row.value.body.rewrite ? now : nil
  }

  private static func name(_ count: Int) -> String { padded(count, 19) }
  static func prefix(_ origin: String) -> String { "commits/\(origin)/" }
}
