package import DocumentKit
internal import OS
internal import ServiceKit
internal import Settings

extension DataFolder {
  /// The settings that document services last ran with, also those that have left the topology. What lay in the folder's
  /// former place has come along.
  package var documents: [(name: String, settings: DocumentSettings)] {
    Files.names(in: path).sorted().compactMap { name in
      guard var settings = try? DocumentSettings(path: settingsPath(of: name)), let own = settings.marksFolder else {
        return nil
      }
      let former = String(own.dropLast(name.count + 1))
      settings.tiers = settings.tiers.mapValues { moved($0, from: former) }
      settings.archive = settings.archive.map { moved($0, from: former) }
      settings.marksFolder = folder(of: name)
      return (name, settings)
    }
  }

  package func warnings(ofBackedUp tables: [String]) -> [String] {
    guard !tables.isEmpty else { return [] }
    return documents.filter { $0.settings.archive == nil && tables.contains($0.settings.table) }.map {
      "the backup of \($0.settings.table) lacks the documents' bytes (set 'backup: true' under 'documents')"
    }
  }
}

extension Topology {
  package var documents: DocumentService? { services.lazy.compactMap { $0.service as? DocumentService }.first }

  func documentTiers(in folder: DataFolder) -> [StorageClass: ArchiveSettings] {
    guard let documents, let name = services.first(where: { $0.service is DocumentService })?.name else { return [:] }
    let own = ArchiveSettings(place: .folder(folder.dataPath(of: name)))
    return StorageClass.allCases.reduce(into: [:]) { $0[$1] = (documents.places[$1] ?? own).part($1.rawValue) }
  }

  /// A start moves no bytes.
  package func warningOfMovedTiers(in folder: DataFolder) -> String? {
    let tiers = documentTiers(in: folder)
    let left = folder.documents.flatMap(\.settings.tiers).filter { tier, former in
      guard let place = tiers[tier], place.description != former.description else { return false }
      return former.bucket != nil || !Files.names(in: former.description).isEmpty
    }
    guard !left.isEmpty else { return nil }
    return
      "warning: \(source) no longer reads documents from \(left.map(\.value.description).sorted().joined(separator: ", ")). "
      + "Copy them to their new place, and check with: gantry documents repair\(folder.dataFlag)"
  }

  /// A service has an access key of its own, and does not inherit the user's.
  func checkDocumentStores(_ section: SettingsSection) throws(SettingsError) {
    guard let documents else { return }
    let archive = documents.backsUp ? regions[0].stores.archive ?? stores.archive : nil
    for case let store? in documents.places.values.map(Optional.some) + [archive] {
      guard case .s3(let service) = store.place, service.keyFile == nil else { continue }
      throw section.refusal(of: DocumentService.key, "writes to \(store), which needs a 'keyFile' for that")
    }
  }
}
