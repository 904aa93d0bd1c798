internal import DocumentKit
internal import OS
internal import Synchronization

/// The rows that this process has just written. The next slice of a series then needs no read. A stale row only fails a commit.
final class RecentSeries: Sendable {
  private static let countMax = 32
  /// Far less than the time for which the files of a deleted series are still collected.
  private static let ageMsMax = 1_000

  private let rows = Mutex<[SeriesRow]>([])

  func row(_ uid: String, of study: StudyPlace) -> SeriesRow? {
    let row = rows.withLock { $0.last { $0.name == uid && $0.value.place.study == study } }
    return row.flatMap { abs(EpochTime.nowMs - $0.value.updatedAtMs) < Self.ageMsMax ? $0 : nil }
  }

  /// The same series, with what this process has added since it was read.
  func latest(_ read: SeriesRow) -> SeriesRow {
    let place = read.value.place
    guard let own = row(place.uid, of: place.study), own.value.place.imageSet == place.imageSet else { return read }
    let progress = { (row: SeriesRow) in (row.value.version.number, row.value.epoch ?? 0, row.value.instanceCount) }
    return progress(own) > progress(read) ? own : read
  }

  func remember(_ row: SeriesRow) {
    rows.withLock {
      if $0.count == Self.countMax { $0.removeFirst() }
      $0.append(row)
    }
  }
}
