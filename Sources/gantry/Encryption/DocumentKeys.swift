internal import DocumentKit
internal import Environment
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

/// The tiers of documents and their copies in the archive. Each has key rings of its own.
struct DocumentKeys {
  var services: [DocumentSettings]
  /// These stay when backups are switched off.
  private let backups: [ArchiveSettings]

  init(_ folder: DataFolder) {
    services = folder.documents.map(\.settings)
    backups = services.isEmpty ? [] : folder.archives.map(DocumentService.backups)
  }

  var stores: [ArchiveSettings] {
    var seen: Set<String> = []
    return (services.flatMap(\.stores) + backups).filter { seen.insert($0.description).inserted }
  }

  /// Why a rotation may miss a key ring. Nil if it finds them all.
  func obstacle() throws -> String? {
    let sealed = stores.filter { $0.encryption != nil }
    for store in sealed {
      do { _ = try openArchive(store).list(prefix: "", after: nil, limit: 1) } catch {
        return "the documents in \(store) may still need that key, and cannot be read (\(error)). Repair that"
      }
    }
    let marks = try TierMarks.missing(from: sealed, notedIn: services.compactMap(\.marksFolder))
    guard marks.isEmpty else {
      return "documents were written to a folder that was moved or is not mounted. If you have given it up, delete "
        + "\(marks.joined(separator: ", ")). Otherwise put it back"
    }
    return services.filter { $0.marksFolder == nil }.flatMap(Self.folders).first { Files.names(in: $0).isEmpty }.map {
      "the documents' folder \($0) is empty, as if its disk were not mounted. Mount it"
    }
  }

  /// The sealed folders as the settings name them. An unused tier has no subfolder there.
  private static func folders(of service: DocumentSettings) -> [String] {
    func isSealedFolder(_ store: ArchiveSettings) -> Bool { store.encryption != nil && store.bucket == nil }
    let tiers = service.tiers.filter { isSealedFolder($1) }.map {
      String($1.description.dropLast($0.rawValue.count + 1))
    }
    return tiers.sorted() + [service.archive].compactMap { $0 }.filter(isSealedFolder).map(\.description)
  }
}
