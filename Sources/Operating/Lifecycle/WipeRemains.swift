internal import DocumentKit
internal import OS
internal import Settings
package import Topology

/// What holds a cluster's data and outlasts its wipe. It must be made before the wipe, which removes the settings.
package struct WipeRemains {
  package struct Place: Equatable {
    /// Such as `archive`, `documents`, `exports` or `keys`.
    package let store: String
    package let path: String
    package let holds: String
    /// False for a service, which is not asked.
    fileprivate let isFile: Bool
  }

  private static let exports = "exports and files to import, not encrypted"

  private let folder: DataFolder
  private var expected: [Place] = []

  package init(_ folder: DataFolder) {
    self.folder = folder
    for archive in folder.archives where !folder.holds(archive) { add("archive", archive, "backups") }
    for (name, settings) in folder.documents {
      for tier in settings.tiers.values.sorted(by: { $0.description < $1.description })
      where !tier.description.hasPrefix(folder.folder(of: name) + "/") {
        add("documents", tier, "the bytes of documents, without their names")
      }
    }
    if case .file(let key)? = folder.nodesMasterKey, key != KeyFolder(of: folder).masterPath {
      addFile("keys", key, "the master key")
    }
    addFile("exports", folder.bucketsPath, Self.exports)
    let processes = (try? ClusterState.load(folder))?.processes ?? []
    for name in processes { addStores(of: name) }
    addLinkTargets(processes.flatMap { [folder.folder(of: $0), folder.dataPath(of: $0), folder.auditPath(of: $0)] })
  }

  /// The places that are known before the wipe. An empty folder is left out.
  package var foreseen: [Place] { expected.filter { !$0.isFile || Self.hasContent($0.path) } }

  /// After the wipe. It adds whatever else still lies in the cluster's folder.
  package var found: [Place] {
    let known = foreseen
    let rest = Files.names(in: folder.path).sorted().map(folder.folder(of:)).filter { path in
      Self.hasContent(path) && !known.contains { $0.path == path }
    }
    return known
      + rest.map { path in
        path.hasPrefix(folder.folder(of: WipePlan.keptKeysPrefix))
          ? Place(store: "keys", path: path, holds: "the keys that open the archive", isFile: true)
          : Place(store: "other", path: path, holds: "files that a wipe does not remove", isFile: true)
      }
  }

  private mutating func addStores(of process: String) {
    let path = folder.settingsPath(of: process)
    if let sink = try? SinkSettings.load(path: path), !isOwnServer(sink.postgres) {
      addService(
        "postgres", ConnectionText(sink.postgres).withoutPassword, "the mirror, and FHIR's index if it has one")
    }
    guard let coordinator = try? CoordinatorSettings.load(path: path, insecureListen: true) else { return }
    switch coordinator.buckets {
    case .folder(let path)?: addFile("exports", path, Self.exports)
    case .s3(let service)?: addService("exports", service.endpoint, "any exports")
    case nil: break
    }
    if let kinesis = coordinator.kinesis {
      addService("kinesis", kinesis.endpoint, "any changes that tables sent there")
    }
  }

  /// The password file of the cluster's own server lies beside that server's data.
  private func isOwnServer(_ url: String) -> Bool {
    Files.names(in: folder.path).contains { url.contains("/\($0)/pgpass") }
  }

  /// A wipe removes a link, and leaves what it leads to.
  private mutating func addLinkTargets(_ paths: [String]) {
    for target in paths.compactMap({ try? Files.resolved($0) }) where !target.hasPrefix(folder.path + "/") {
      if !expected.contains(where: { target.hasPrefix($0.path + "/") }) {
        addFile("data", target, "the files of a process, to which a link led")
      }
    }
  }

  private mutating func add(_ store: String, _ place: ArchiveSettings, _ holds: String) {
    guard place.bucket == nil else { return addService(store, place.description, holds) }
    // A link in the cluster's folder will be gone.
    addFile(store, (try? Files.resolved(place.description)) ?? place.description, holds)
  }

  private mutating func addFile(_ store: String, _ path: String, _ holds: String) {
    append(Place(store: store, path: path, holds: holds, isFile: true))
  }

  private mutating func addService(_ store: String, _ address: String, _ holds: String) {
    append(Place(store: store, path: address, holds: holds, isFile: false))
  }

  private mutating func append(_ place: Place) {
    if !expected.contains(place) { expected.append(place) }
  }

  private static func hasContent(_ path: String) -> Bool {
    let isEmptyFolder = Files.exists(path + "/.") && Files.namesIfReadable(in: path)?.isEmpty == true
    return Files.exists(path) && !isEmptyFolder
  }
}
