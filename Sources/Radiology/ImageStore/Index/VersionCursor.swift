internal import DocumentKit

/// The instances of one version of an image set, also while later versions are made. It leaves out the rejected ones.
package struct VersionCursor {
  private let index: ImageIndex
  private let series: SeriesRecord
  private var rows: ShelfCursor<InstanceRecord>
  private var readsFormerRows = false
  /// A row that is replaced meanwhile is met twice.
  private var seen: Set<String> = []

  package init(_ series: SeriesRecord, in index: ImageIndex) {
    self.index = index
    self.series = series
    rows = index.instances(of: series.place)
  }

  package mutating func next() async throws -> InstanceRow? {
    let place = series.place
    while let row = try await rows.next() {
      let name = row.value.name
      guard row.value.belongs(to: series.version.number), seen.insert(name).inserted else { continue }
      if !readsFormerRows { return row }
      if try await Rejections(index: index, study: place.study).contains(name) { continue }
      return place.instances.row(name, row.value, attachment: row.attachment)
    }
    // A deletion removes the instances one by one. A part of them must not pass for the whole.
    guard let latest = try await index.series(at: place) else { throw ImageRefusal.deletedSet }
    guard !readsFormerRows, latest.value.version.number > series.version.number else { return nil }
    rows = ShelfCursor(place.formerInstances, in: index.catalogue, pageRows: ImageIndex.instancesPerPage)
    readsFormerRows = true
    return try await next()
  }
}
