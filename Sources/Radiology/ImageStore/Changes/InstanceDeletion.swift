internal import DocumentKit

/// Deletes one instance from all versions of its image set, with its files.
package struct InstanceDeletion {
  /// The keys of files that no row names any more. ``ImageUpkeep`` deletes them.
  static let files = Shelf<[String]>("deleted-files")

  private let index: ImageIndex
  private let place: SeriesPlace
  private let name: String

  package init(of uid: String, in place: SeriesPlace, index: ImageIndex) {
    self.index = index
    self.place = place
    name = InstanceRecord.name(of: uid)
  }

  /// It also finds an instance that is rejected. Returns false if there is none.
  package func run() async throws -> Bool {
    var wasFound = false
    var isDone = false
    while !isDone {
      try await DocumentCatalogue.retrying {
        let series = try await index.series(at: place)
        let present = try await index.instance(named: name, of: place)
        let former = try await index.catalogue.all(place.formerRows(of: name))
        guard let series, present != nil || !former.isEmpty else {
          isDone = true
          return true
        }
        wasFound = true
        return try await remove(present, former, from: series)
      }
    }
    return wasFound
  }

  /// The present row goes last, so that a repeat after a crash still finds the instance.
  private func remove(_ present: InstanceRow?, _ former: [InstanceRow], from series: SeriesRow) async throws -> Bool {
    var change = SeriesChange(series)
    var gone = Array(former.prefix(SeriesChange.instancesMax))
    var kept = Array(former.dropFirst(gone.count))
    change.others = gone.map(\.removal)
    if let present, kept.isEmpty {
      change.beginVersion()
      change.remove(present)
      gone.append(present)
    } else if let present {
      kept.append(present)
    }
    if change.record.instanceCount == 0, kept.isEmpty, try await !hasOtherFormerRows() {
      return try await SeriesKeeper(index: index).remove(series)
    }
    change.record.epoch = (series.value.epoch ?? 0) + 1
    let claims = InstanceClaims(index: index, datastore: place.study.datastore)
    if kept.isEmpty, let claim = try await claims.removal(of: name, by: place) { change.others.append(claim) }
    let note = Self.files.row(
      "\(place.imageSet)/\(change.record.epoch ?? 0)", keys(gone).subtracting(keys(kept)).sorted())
    return try await index.catalogue.commit(change.finished().changes + [note.replacing(nil)])
  }

  private func hasOtherFormerRows() async throws -> Bool {
    let rows = ShelfCursor(place.formerInstances, in: index.catalogue, pageRows: SeriesChange.instancesMax)
    for try await row in rows where row.value.name != name { return true }
    return false
  }

  private func keys(_ rows: [InstanceRow]) -> Set<String> {
    Set(rows.flatMap { [place.fileKey($0.value), place.detailsKey($0.value)] })
  }
}
