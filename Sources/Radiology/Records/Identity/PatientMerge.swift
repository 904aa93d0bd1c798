/// Moves a merged patient's items to the survivor. The table holds all of its progress, so any gateway can continue it.
///
/// It is thrown by a message that has to wait for it.
struct PatientMerge: Error {
  /// Has an item for each unfinished merge.
  static let partition: String = "HL7#MERGES"
  /// Stands for this process in the merges that it begins.
  static let starter = String(UInt64.random(in: 0 ... .max), radix: 16)
  private static let joinedKinds: [ChartKind] = [.encounter, .study]

  let old: String
  let survivor: String

  static func job(for old: String) -> RecordKey { RecordKey(partition, old) }

  /// - Parameter warn: is told if another application's write may be lost, also if the merge then fails.
  func finish(in table: RecordTable, warn: (String) -> Void) async throws {
    var watch = await MoveWatch(table)
    defer { watch.doubt.map(warn) }
    while try await moveSome(in: table, &watch) {}
    let job = MergeJob(try await table.get(Self.job(for: old)))
    // That gateway may have died between a move and its look at the stream.
    if job.exists, job.starter != Self.starter { warn("another gateway began the merge") }
    let profile = Patient(try await table.get(Patient.key(survivor)))
    job.delete()
    profile.absorbing.removeAll { $0.patientId == old }
    if job.isChanged || profile.isChanged { try await table.commit([job.item, profile.item]) }
  }

  /// False if only the profile is left.
  private func moveSome(in table: RecordTable, _ watch: inout MoveWatch) async throws -> Bool {
    let page = try await table.page(of: RecordKey.partition(of: old), limit: RecordLimits.movedItemsMax).items
    var moves: [MoveWatch.Move] = []
    for source in page where source.key.sort != RecordKey.profileSort {
      let target = try await place(for: source.key.sort, in: table)
      target.take(source, from: old)
      moves.append((source, target))
    }
    if moves.isEmpty { return false }
    try await watch.commit(moves)
    return true
  }

  /// Both patients may have the same visit or study. Other items with one sort key are two things, and both are kept.
  private func place(for sort: String, in table: RecordTable) async throws -> RecordItem {
    let same = try await table.get(RecordKey(patient: survivor, sort))
    guard same.exists, !Self.joinedKinds.contains(where: { sort.hasPrefix($0.sortPrefix) }) else { return same }
    let suffix: String = "~\(RecordKey.digest([old, sort]).prefix(8))"
    var stem: String = sort
    while (stem + suffix).utf8.count > RecordLimits.sortKeyBytesMax { stem.removeLast() }
    return try await table.get(RecordKey(patient: survivor, stem + suffix))
  }
}

extension PatientMerge {
  init(job: MergeJob) { self.init(old: job.key.sort, survivor: job.survivor ?? "") }
}

/// An unfinished merge. Its sort key is the merged patient's id.
typealias MergeJob = Entity<MergeJobSchema>

struct MergeJobSchema: ItemSchema {
  let survivor = TextAttribute("survivor")
  let starter = TextAttribute("starter")
}
