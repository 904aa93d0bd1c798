package import DocumentKit
internal import ImageKit

/// Compares the instances of a series with their files.
///
/// A repair only marks an instance as lost, and takes the mark off again, since its tier may just not be mounted.
package struct SeriesCheck {
  private let images: Images
  private let files: any FileLookup
  private let check: StoreCheck

  package init(_ images: Images, files: any FileLookup, _ check: StoreCheck) {
    self.images = images
    self.files = files
    self.check = check
  }

  /// Returns how many instances lack their file.
  package func run(_ series: SeriesRecord) async throws -> Int {
    var lost = 0
    for try await instance in images.index.instances(of: series.place) {
      check.count()
      let state = try await state(of: instance, in: series)
      if state == .expired { check.result.expired += 1 }
      if state.isWrong {
        // The instance may just have been deleted.
        let present = try await images.index.instance(named: instance.name, of: series.place)
        guard present?.value.fileName == instance.value.fileName else { continue }
        lost += 1
      }
      guard state.isWrong != (instance.value.isLost == true) else { continue }
      if check.repairs {
        try await mark(instance, in: series.place, isLost: state.isWrong)
        if !state.isWrong { check.result.repaired += 1 }
      } else if !state.isWrong {
        check.add(.differs, series.place.study.uid, "the file of \(instance.value.uid) is back, but marked as lost")
      }
    }
    // The files of a deleted series go before its instances.
    guard lost > 0, try await images.index.series(at: series.place) != nil else { return 0 }
    return lost
  }

  private func state(of instance: InstanceRow, in series: SeriesRecord) async throws -> StoredFileState {
    let record = instance.value
    func look(_ key: String, size: Int, sha256: String?) async throws -> StoredFileState {
      try await files.state(
        of: key, in: images.settings.bucket, size: size, sha256: sha256,
        writtenMs: record.receivedAtMs ?? series.createdAtMs)
    }
    let file = try await look(series.place.fileKey(record), size: record.fileBytes, sha256: record.digest)
    guard file == .intact, instance.attachment.isEmpty else { return file }
    return try await look(series.place.detailsKey(record), size: record.packedBytes, sha256: nil)
  }

  private func mark(_ seen: InstanceRow, in place: SeriesPlace, isLost: Bool) async throws {
    try await DocumentCatalogue.retrying {
      guard let series = try await images.index.series(at: place),
        let instance = try await images.index.instance(named: seen.name, of: place),
        instance.value.digest == seen.value.digest, instance.value.isLost == seen.value.isLost
      else { return true }
      let counted = series.with {
        $0.lostCount = ($0.lostCount ?? 0) + (isLost ? 1 : -1)
        $0.isChanged = true
      }
      var changes = [instance.with { $0.isLost = isLost ? true : nil }.replacing(instance), counted.replacing(series)]
      if !series.value.isChanged {
        changes.append(SeriesPlace.changed.row(place.imageSet, place.pointer).replacing(nil))
      }
      return try await images.index.catalogue.commit(changes, usesToken: false)
    }
  }
}
