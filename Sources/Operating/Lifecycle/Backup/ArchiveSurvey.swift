internal import Environment
internal import OS
internal import ObjectStores
package import Settings
package import Topology

/// What `up`, `restore` and `verify` must know of a region's archive before they trust it.
package struct ArchiveSurvey: Sendable {
  let region: String
  let archive: ArchiveSettings
  /// Why it is not the archive that the cluster remembers.
  let doubt: String?
  let stores: [ArchivedStore]
  /// Nil also if it cannot be opened. Those who need it say why.
  let record: RegionRecord?
  let unfinished: UnfinishedRestore?

  /// Blocks. Throws if the archive does not answer.
  package init(_ archive: ArchiveSettings, of region: String) throws {
    self.region = region
    self.archive = archive
    doubt = try ArchiveOwnership(archive)?.doubt()
    // What a trial deletes is not lost.
    let real = openArchive(toRead: archive.origin ?? archive)
    stores = try ArchivedStore.present(in: real)
    record = try? RegionRecord.newest(in: real)
    unfinished = try UnfinishedRestore.find(in: archive.origin == nil ? real : openArchive(archive))
  }

  /// In a trial, the real archive.
  var place: String { (archive.origin ?? archive).description }

  var holdsData: Bool { stores.contains { $0 != .audit } }

  /// The stores that it had when the cluster last looked.
  var lacking: [ArchivedStore] { (record?.stores ?? []).filter { !stores.contains($0) } }

  /// For `backup verify`.
  package func failures(in folder: DataFolder) -> [StoreOutcome] {
    if let doubt {
      let advice = "Mount its disk. If it is lost, run: gantry backup adopt\(folder.dataFlag)"
      return [StoreOutcome("archive", .failed, "\(doubt). \(advice)")]
    }
    var failures = lacking.map { StoreOutcome($0.rawValue, .failed, "\(place) has lost its part \($0.prefix)") }
    if unfinished != nil {
      failures.append(StoreOutcome("archive", .failed, "a restore is not finished; repeat gantry cluster restore"))
    }
    return failures
  }
}
