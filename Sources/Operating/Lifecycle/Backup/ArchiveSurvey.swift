internal import Environment
internal import OS
internal import ObjectStores
package import Settings
package import Topology

/// What `up`, `restore` and `verify` must know of a region's archive before they trust it.
package struct ArchiveSurvey: Sendable {
  /// Why the place may not hold the cluster's archive.
  enum Doubt: Sendable {
    /// It is not the archive that the cluster remembers.
    case identity(cause: String)
    /// The cluster remembers no archive but has written to one, and the place is empty.
    case unused(place: String)

    var cause: String {
      switch self {
      case .identity(let cause): cause
      case .unused(let place): "this cluster has 'backup: true', but \(place) is empty"
      }
    }
  }

  let region: String
  let archive: ArchiveSettings
  let doubt: Doubt?
  let stores: [ArchivedStore]
  /// Nil also if it cannot be opened. Those who need it say why.
  let record: RegionRecord?
  let unfinished: UnfinishedRestore?

  /// Blocks. Throws if the archive does not answer.
  ///
  /// - Parameter expectsUse: the cluster has written to an archive that it does not remember.
  package init(_ archive: ArchiveSettings, of region: String, expectsUse: Bool = false) throws {
    self.region = region
    self.archive = archive
    doubt = try Self.findDoubt(about: archive, expectsUse: expectsUse)
    // What a trial deletes is not lost.
    let real = openArchive(toRead: archive.origin ?? archive)
    stores = try ArchivedStore.present(in: real)
    record = try? RegionRecord.newest(in: real)
    unfinished = try UnfinishedRestore.find(in: archive.origin == nil ? real : openArchive(archive))
  }

  private static func findDoubt(about archive: ArchiveSettings, expectsUse: Bool) throws -> Doubt? {
    guard let ownership = ArchiveOwnership(archive) else { return nil }
    if let cause = try ownership.doubt() { return .identity(cause: cause) }
    guard expectsUse, try !ownership.isUsed() else { return nil }
    return .unused(place: archive.description)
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
      return [StoreOutcome("archive", .failed, "\(doubt.cause). \(advice)")]
    }
    var failures = lacking.map { StoreOutcome($0.rawValue, .failed, "\(place) has lost its part \($0.prefix)") }
    if unfinished != nil {
      failures.append(StoreOutcome("archive", .failed, "a restore is not finished; repeat gantry cluster restore"))
    }
    return failures
  }
}
