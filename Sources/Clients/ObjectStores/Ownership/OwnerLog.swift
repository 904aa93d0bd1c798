internal import Environment
internal import OS
internal import Settings
internal import Synchronization

/// The records under `owner/` in a region's archive. Each owner has a term, and renews its record with each beat.
/// ```
/// TERM-9999999999          the first record of a term; it stays, so that nobody gets that term again
/// TERM-GROUPx/beat-BEAT    a later one; GROUP is BEAT without its last three digits
/// ```
/// Both numbers count down, so the first name is the newest. A store refuses a taken name, so only one cluster gets a term.
///
/// In a bucket with versions, each deleted beat leaves a marker. A listing of one name looks for a second, and steps over
/// all markers on its way. So the newest two beats stay. MinIO also reads a folder's every name, so beats lie in groups.
///
/// Earlier releases read both forms, and write each beat as `TERM-BEAT`. The `x` sorts a group behind those names.
final class OwnerLog: Sendable {
  struct Entry: Sendable {
    let object: StoredObject
    let term: Int
    let beat: Int
    /// A damaged one stands for an unknown cluster that may run.
    var record = OwnerRecord()

    fileprivate var isInGroup: Bool { object.name.contains("/") }
  }

  private struct Header: Decodable {
    let format: Int
  }

  private static let firstNumber = 9_999_999_999
  private static let groupBeats = 1_000
  private static let attemptsMax = 5
  /// How many files of other programs may lie before the newest record.
  private static let strayNamesMax = 3

  private let store: any Bucket
  private let cached = Mutex<Entry?>(nil)

  init(of archive: ArchiveSettings, mayCreate: @escaping @Sendable () -> Bool = { true }) {
    store = openPlainPlace(of: archive.part("owner"), mayCreate: mayCreate)
  }

  func newest() throws(ObjectStoreError) -> Entry? {
    for _ in 1..<Self.attemptsMax {
      // Later beats may have deleted the listed one.
      do { return try read() } catch { if error.kind != .notFound { throw error } }
    }
    return try read()
  }

  /// False if another process was faster.
  func append(_ record: OwnerRecord, after last: Entry?) throws(ObjectStoreError) -> Bool {
    guard let last, last.record.cluster == record.cluster, !record.cluster.isEmpty else {
      return try create("\(last.map { $0.term - 1 } ?? Self.firstNumber)-\(Self.firstNumber)", record)
    }
    // Only a later group sorts before a name without a group.
    let beat = last.isInGroup ? last.beat - 1 : last.beat / Self.groupBeats * Self.groupBeats - 1
    guard try create(Self.name(term: last.term, beat: beat), record) else { return false }
    if last.isInGroup { try? store.delete(Self.name(term: last.term, beat: last.beat + 1)) }
    return true
  }

  private func create(_ name: String, _ record: OwnerRecord) throws(ObjectStoreError) -> Bool {
    do { try store.put(name, Array(JSONCoding.encode(record).utf8)) } catch {
      if error.kind == .exists { return false }
      throw error
    }
    return true
  }

  private func firstEntry() throws(ObjectStoreError) -> Entry? {
    guard let first = try store.list(prefix: "9", after: nil, limit: 1).first else { return nil }
    if let entry = Self.entry(first) { return entry }
    return try store.list(prefix: "9", after: nil, limit: Self.strayNamesMax + 1).compactMap(Self.entry).first
  }

  private func read() throws(ObjectStoreError) -> Entry? {
    guard var entry = try firstEntry() else { return nil }
    if let known = cached.withLock({ $0 }), known.object == entry.object { return known }
    var bytes: [UInt8] = []
    do { bytes = try store.get(entry.object.name) } catch { if error.kind != .damaged { throw error } }
    if let header = try? JSONCoding.decode(Header.self, from: bytes), header.format > OwnerRecord.currentFormat {
      throw ObjectStoreError(.refused, "the archive's owner record has a newer format: use the release that wrote it")
    }
    guard let record = try? JSONCoding.decode(OwnerRecord.self, from: bytes) else { return entry }
    entry.record = record
    cached.withLock { [entry] in $0 = entry }
    return entry
  }

  private static func name(term: Int, beat: Int) -> String { "\(term)-\(beat / groupBeats)x/beat-\(beat)" }

  private static func entry(_ object: StoredObject) -> Entry? {
    let numbers = object.name.split(separator: "-").compactMap { Int($0) }
    return numbers.count == 2 ? Entry(object: object, term: numbers[0], beat: numbers[1]) : nil
  }
}
