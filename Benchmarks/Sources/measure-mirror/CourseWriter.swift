internal import Client
internal import Items
internal import OS

/// Fills a table with made-up patients through the public API, as fast as it goes.
struct CourseWriter: Sendable {
  /// Patients whose writes go together: a batch of each kind.
  static let groupPatients = 25

  var client: DynamoClient
  var table: String
  var patients: Int
  /// Whether each change of a status is written too (seven writes a patient), or only what is there at the end (four).
  var withChanges: Bool
  /// Different runs write different patients.
  var prefix: String
  var batchesAtOnce = 12

  /// Returns how many items were written, rewritten ones each time.
  func run() async throws -> Int {
    let groups = stride(from: 0, to: patients, by: Self.groupPatients)
    return try await withThrowingTaskGroup(of: Int.self) { group in
      var written = 0
      for (index, start) in groups.enumerated() {
        if index >= batchesAtOnce { written += try await group.next() ?? 0 }
        group.addTask { try await write(start..<min(start + Self.groupPatients, patients)) }
      }
      for try await count in group { written += count }
      return written
    }
  }

  /// Gives a table that had none a stream, which knows nothing of what is there.
  func switchStreamOn() async throws {
    var body = JSONWriter()
    body.beginObject()
    body.key("TableName")
    body.string(table)
    body.key("StreamSpecification")
    body.beginObject()
    body.key("StreamEnabled")
    body.bool(true)
    body.key("StreamViewType")
    body.string("NEW_AND_OLD_IMAGES")
    body.endObject()
    body.endObject()
    _ = try await client.call("UpdateTable", body: body.bytes)
    while try await client.tableStatus(table) != "ACTIVE" { try await TaskTimer.sleep(for: .milliseconds(20)) }
  }

  private func write(_ numbers: Range<Int>) async throws -> Int {
    let courses = numbers.map { Course(patient: "\(prefix)\($0)") }
    let steps = courses.map { withChanges ? $0.changes.map(\.new) : $0.items }
    var written = 0
    for step in steps[0].indices {
      let batch = steps.map { $0[step] }
      try await client.write(batch, to: table)
      written += batch.count
    }
    return written
  }
}
