internal import DocumentKit
internal import Environment
internal import Glibc
internal import OS
package import ServiceKit
internal import Settings
internal import System

/// Checks one place: the tiers that share a folder or a bucket's prefix, or the archive.
package struct StorageCheck: Sendable {
  private let documents: Documents
  /// Nil stands for the archive.
  private let tiers: [StorageClass?]
  private let store: HealthReport.Store

  package static func add(_ documents: Documents, to health: ServiceHealth) {
    func register(_ subject: String, _ tiers: [StorageClass?], at place: String) {
      let check = Self(documents: documents, tiers: tiers, store: .init(name: name(of: tiers[0]), place: place))
      health.note(check.store)
      health.add(check.store.name, "\(place) (\(subject))") { try await check.run(health) }
      health.add(check.store.contentsCheck, "\(place) (\(subject))") { try await check.lookForLoss() }
    }
    let groups = Dictionary(grouping: StorageClass.allCases) { documents.settings.tierPlaces[$0] ?? "" }
    for (place, tiers) in groups.sorted(by: { $0.key < $1.key }) {
      let names = tiers.map(\.rawValue).joined(separator: ", ")
      register("\(tiers.count == 1 ? "tier" : "tiers") \(names)", tiers, at: place)
    }
    if let archive = documents.settings.archive { register("the documents' archive", [nil], at: archive.description) }
  }

  /// For uploads without a storage class. A place that has lost documents takes them, so that they can be sent again.
  package static func allowsUploads(_ report: HealthReport) -> Bool {
    [name(of: .standard), name(of: nil)].allSatisfy { report.problem(of: $0) == nil }
  }

  private static func name(of tier: StorageClass?) -> String { tier.map { "tier-\($0.rawValue)" } ?? "archive" }

  private func run(_ health: ServiceHealth) async throws {
    var measured = store
    defer { health.note(measured) }
    if let space = try await leastSpace() {
      measured.freeBytes = space.freeBytes
      measured.sizeBytes = space.sizeBytes
      // A failed upload frees its bytes again, so a full disk is seldom full to the last byte.
      let reserve: UInt64 = min(256 << 20, max(1 << 20, space.sizeBytes / 20))
      if space.freeBytes < reserve { throw ServiceHealth.Failure("is full") }
    }
    do {
      for tier in tiers { try await documents.tiers.probe(tier, reads: tier == tiers[0]) }
    } catch let error as ObjectStoreError {
      throw ServiceHealth.Failure("takes no writes: \(error.description)")
    }
  }

  private func lookForLoss() async throws {
    for tier in tiers where await documents.samples.showsLoss(in: tier) {
      // The other check tells of a folder that is gone.
      do { _ = try await leastSpace() } catch { return }
      throw ServiceHealth.Failure("has lost documents (mount it; if it was emptied, run: gantry documents repair)")
    }
  }

  /// Nil for a bucket. Each tier's subfolder may be a disk of its own.
  private func leastSpace() async throws -> DiskSpace? {
    guard folder(of: tiers[0]) != nil else { return nil }
    let used = await documents.folders.used()
    return try await BackgroundThread.run {
      try tiers.compactMap { try space(of: $0, wasUsed: used.contains($0?.rawValue ?? "archive")) }
        .min { $0.freeBytes < $1.freeBytes }
    }
  }

  private func space(of tier: StorageClass?, wasUsed: Bool) throws -> DiskSpace? {
    guard var path = folder(of: tier) else { return nil }
    if wasUsed, Files.isMissing(path) {
      // A repair cannot write to a cluster's archive before the cluster has adopted it.
      if tier == nil, documents.settings.archive?.claimant != nil {
        throw ServiceHealth.Failure("is gone (mount it; if it is lost, see: gantry backup adopt --help)")
      }
      throw ServiceHealth.Failure("is gone (mount it; if it is lost, create \(path) and run: gantry documents repair)")
    }
    // The first write makes the folder.
    while Files.isMissing(path), path != "." {
      path = path.dropLast().lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    }
    guard access(path + "/", W_OK) == 0 else {
      throw ServiceHealth.Failure("takes no writes: \(String(cString: strerror(errno)))")
    }
    return DiskSpace(of: path)
  }

  private func folder(of tier: StorageClass?) -> String? {
    let settings = tier.flatMap { documents.settings.tiers[$0] } ?? documents.settings.archive
    guard case .folder(let path)? = settings?.place else { return nil }
    return path
  }
}
