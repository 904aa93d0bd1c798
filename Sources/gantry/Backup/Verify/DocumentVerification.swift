internal import DocumentKit
internal import Environment
internal import ImageKit
internal import Items
internal import ObjectStores
internal import Restoring
internal import Settings
internal import Topology

/// Reads the archive's copy of every object that the archived catalogue names. Blocks.
struct DocumentVerification {
  private struct Count {
    var objects = 0
    var bytes = 0
    var failures = 0
    var firstFailure: String?

    mutating func add(_ other: Count) {
      objects += other.objects
      bytes += other.bytes
      failures += other.failures
      firstFailure = firstFailure ?? other.firstFailure
    }
  }

  private let service: DocumentService
  private let owners: [BucketOwner]
  private let store: any ObjectStore

  init?(_ topology: Topology, _ archive: ArchiveSettings) {
    guard let documents = topology.documents else { return nil }
    service = documents
    owners = topology.bucketOwners
    store = openArchive(DocumentService.backups(in: archive))
  }

  /// The region's tables must have been read.
  func run(_ region: RegionVerification, dataFlag: String) throws -> [StoreOutcome] {
    let names = [DocumentService.role] + owners.map(Self.name)
    guard service.backsUp else { return names.map { StoreOutcome($0, .notCovered, "it needs `backup: true`") } }
    guard let catalogue = region.chosen.first(where: { $0.table == service.table }),
      let timeMs = region.timesMs[service.table]
    else { return names.map { lacking(service.table, of: $0) } }
    Terminal.note("reading the bytes of documents")
    let counts = try read(catalogue, region)
    return zip(names, [service.table] + owners.map(\.table)).map { name, table in
      guard let tableMs = region.timesMs[table] else { return lacking(table, of: name) }
      let count = counts[name] ?? Count()
      guard let first = count.firstFailure else {
        let detail = "objects \(count.objects), bytes \(count.bytes)"
        return StoreOutcome(name, .restored, detail, timeMs: min(timeMs, tableMs))
      }
      return StoreOutcome(
        name, .failed,
        "\(count.failures) of \(count.objects) objects are missing or damaged (\(first)). "
          + "Run: gantry documents repair\(dataFlag)")
    }
  }

  /// By store.
  private func read(_ catalogue: ArchivedCopy, _ region: RegionVerification) throws -> [String: Count] {
    var stores: [String: Count] = [:]
    var parts: [String: Count] = [:]
    var uploads: [(id: String, bucket: String)] = []
    try region.read(catalogue) { item in
      switch try CatalogueItem(item) {
      case .object(let bucket, let content): stores[name(ofBucket: bucket), default: Count()].add(try read(content))
      case .part(let upload, let content): parts[upload, default: Count()].add(try read(content))
      case .upload(let id, let bucket): uploads.append((id, bucket))
      case .other: break
      }
    }
    // The parts of an upload that has ended are garbage.
    for upload in uploads { stores[name(ofBucket: upload.bucket), default: Count()].add(parts[upload.id] ?? Count()) }
    return stores
  }

  private func read(_ content: DocumentContent) throws -> Count {
    do {
      for chunk in content.blobs.lazy.flatMap(\.chunks) where chunk.bytes(in: try store.get(chunk.name())) == nil {
        throw ObjectStoreError(.damaged, "the chunk \(chunk.name()) is damaged")
      }
      return Count(objects: 1, bytes: content.size)
    } catch let error as ObjectStoreError where error.isLoss {
      return Count(objects: 1, failures: 1, firstFailure: error.description)
    }
  }

  private func name(ofBucket bucket: String) -> String {
    owners.first { $0.bucket == bucket }.map(Self.name) ?? DocumentService.role
  }

  private static func name(_ owner: BucketOwner) -> String { owner.role == ImagingService.role ? "images" : owner.role }

  private func lacking(_ table: String, of store: String) -> StoreOutcome {
    StoreOutcome(store, .failed, "the table \(table) has no intact point-in-time recovery")
  }
}
