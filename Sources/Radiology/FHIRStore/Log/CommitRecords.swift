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
}

/// Describes a commit's packed changes. They are the attachment of its row, or an object.
struct CommitBody: Codable, Sendable {
  let id: String
  let changeCount: Int
  let bytes: Int
  let packedBytes: Int
  let sha256: String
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
  private(set) var bytes = 0

  init(from start: LogMark) { (self.start, end) = (start, start) }

  mutating func append(_ commit: CommitRecord, _ changes: [ResourceChange]) {
    for (number, change) in zip((end.count + 1)..., changes) {
      let resource = change.resource.stamped(version: change.version, atMs: commit.timeMs)
      let version = ResourceVersion(
        number: number, serial: change.serial ?? number, key: change.key, version: change.version,
        updatedMs: commit.timeMs, method: change.method, owner: change.owner, patients: change.patients,
        body: change.method == .delete ? [] : resource.serialized)
      written.append((version, resource))
    }
    (end, bytes) = (commit.end, bytes + commit.body.bytes)
  }
}
