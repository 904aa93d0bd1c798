internal import FHIRModel
internal import Items

/// A place in a datastore's log.
struct LogMark: Codable, Equatable, Sendable {
  /// How many versions were written up to here.
  var count = 0
  /// The random id of the commit that ends here. After a restore, another commit may end at the same count.
  var commit = ""
}

/// The end of a datastore's log. Each commit replaces it.
struct LogHead: Codable, Sendable {
  /// Random. It tells this log from those of other clusters, in a shared bucket or PostgreSQL.
  let origin: String
  var mark = LogMark()
  /// Later for each commit, also if clocks differ.
  var timeMs = 0
  /// The count after the last erasure. What a writer has read before that may be erased.
  var lastErasure: Int?
}

/// An erasure whose versions may still be in files.
struct OpenErasure: Codable, Sendable {
  /// Of its entry in the log.
  let number: Int
}

/// Describes a commit's packed changes. They are the attachment of its row, or an object.
struct CommitBody: Codable, Sendable {
  static let rewriteMark: Character = "-"

  let id: String
  let changeCount: Int
  let bytes: Int
  let packedBytes: Int
  let sha256: String
  /// Random, and new each time that an erasure rewrites the commit. Its id stays, because marks have it.
  let rewrite: String?

  var objectName: String { rewrite.map { "\(id)\(Self.rewriteMark)\($0)" } ?? id }
}

struct CommitRecord: Codable, Sendable {
  let start: LogMark
  let timeMs: Int
  let body: CommitBody

  var end: LogMark { LogMark(count: start.count + body.changeCount, commit: body.id) }
}

/// What one or more commits in a row have written.
struct LogStretch: Sendable {
  let start: LogMark
  private(set) var end: LogMark
  private(set) var written: [(version: ResourceVersion, resource: JSONValue)] = []
  /// The numbers of erased versions. None of them is in ``written``.
  private(set) var erased: Set<Int> = []
  private(set) var bytes = 0

  init(from start: LogMark) { (self.start, end) = (start, start) }

  mutating func append(_ commit: CommitRecord, _ entries: [LogEntry]) {
    for case (let number, .change(let change)) in zip((end.count + 1)..., entries) {
      let resource = change.resource.stamped(version: change.version, atMs: commit.timeMs)
      let version = ResourceVersion(
        number: number, serial: change.serial ?? number, key: change.key, version: change.version,
        updatedMs: commit.timeMs, method: change.method, owner: change.owner, patients: change.patients,
        body: change.method == .delete ? [] : resource.serialized)
      written.append((version, resource))
    }
    let numbers = Set(entries.flatMap { $0.erased ?? [] })
    if !numbers.isEmpty { written.removeAll { numbers.contains($0.version.number) } }
    erased.formUnion(numbers)
    end = commit.end
    bytes += commit.body.bytes
  }
}
