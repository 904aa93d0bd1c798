internal import DocumentKit
internal import Glibc
package import OS
public import Settings

/// A folder that was moved or copied. Its settings files name the former place until the next start writes them again.
extension DataFolder {
  /// Each node, its settings, and the cluster's folder as they name it.
  package var lastSettings: [(name: String, settings: NodeSettings, folder: String)] {
    Files.names(in: path).sorted().compactMap { name in
      guard let settings: NodeSettings = try? NodeSettings.load(path: settingsPath(of: name)) else { return nil }
      let end: String = "/\(name)/data"
      return (name, settings, settings.data.hasSuffix(end) ? String(settings.data.dropLast(end.count)) : path)
    }
  }

  /// The topology of the last start, as its file reads now. Nil if there was no start, or the file cannot be read any more.
  package var lastTopology: Topology? {
    guard let state = try? ClusterState.load(self) else { return nil }
    return try? Topology.load(state.lastTopology, for: self)
  }

  /// The archives that the settings of the cluster's nodes name. What lay in the folder's former place has come along.
  public var archives: [ArchiveSettings] {
    var found: [ArchiveSettings] = []
    for (_, settings, former) in lastSettings {
      guard var archive = settings.archive.map({ moved($0, from: former) }) else { continue }
      archive.claimant = claimant(of: settings.region)
      if !found.contains(archive) { found.append(archive) }
    }
    return found
  }

  /// Whether this is the folder of a local cluster, and not one node's data directory.
  package var hasNodeSettings: Bool { !lastSettings.isEmpty }

  /// Whether an archive is the default one, and no link leads it elsewhere.
  package func holds(_ archive: ArchiveSettings) -> Bool {
    let isLinked = [archivePath, archive.description].contains { (Files.status($0)?.st_mode ?? 0) & S_IFMT == S_IFLNK }
    return archive.description.hasPrefix(archivePath + "/") && !isLinked
  }

  package func moved(_ store: ArchiveSettings, from former: String) -> ArchiveSettings {
    // The settings of a process that no longer runs may name an earlier id.
    var store = store.claimed(by: nil)
    if case .folder(let place) = store.place { store.place = .folder(moved(place, from: former)) }
    if case .file(let key)? = store.encryption { store.encryption = .file(moved(key, from: former)) }
    return store
  }

  func moved(_ file: String, from former: String) -> String {
    file.hasPrefix(former + "/") ? path + file.dropFirst(former.count) : file
  }

  /// The folders that this one was copied from, as far as they still hold the cluster. A moved folder has none.
  package func originals(_ state: ClusterState?) -> [DataFolder] {
    guard let state else { return [] }
    return Set(state.originals + lastSettings.map(\.folder)).sorted().compactMap { try? DataFolder(existing: $0) }
      .filter { $0.path != path && (try? ClusterState.load($0))?.cluster == state.cluster }
  }

  /// Refuses to start a copy that would write where its original does. Both have the same ids, so each would take the
  /// other's backups, rows and files for its own.
  package func checkCopy(_ state: ClusterState?, _ topology: Topology) throws(CommandError) {
    for original in originals(state) {
      guard let (place, advice) = sharedPlace(with: original, topology) else { continue }
      throw CommandError(
        "\(path) is a copy of \(original.path), and both would write to \(place). \(advice). If the original will "
          + "never run again, move it away instead")
    }
  }

  private func sharedPlace(with original: DataFolder, _ topology: Topology) -> (place: String, advice: String)? {
    let archives = topology.regions.compactMap { topology.archive(of: $0.name, in: self)?.description }
    if let archive = original.archives.map(\.description).first(where: archives.contains) {
      return ("the archive \(archive)", "Give the copy another 'archive' in its topology")
    }
    let tiers = topology.documentTiers(in: self).values.map(\.description)
    if let tier = original.documents.flatMap(\.settings.stores).map(\.description).first(where: tiers.contains) {
      return ("the documents in \(tier)", "Copy them too, and name that place under 'tiers' in the copy's topology")
    }
    let files = Files.names(in: original.path).map(original.settingsPath)
    let databases = files.compactMap { try? SinkSettings.load(path: $0).postgres }.map { ConnectionText($0).place }
    if let connection = topology.sink?.postgres, databases.contains(ConnectionText(connection).place) {
      return ("the same PostgreSQL database", "Give the copy another with --postgres, or start it with --no-sink")
    }
    let kinesis = files.compactMap { try? CoordinatorSettings.load(path: $0).kinesis?.endpoint }
    if let shared = topology.regions.compactMap({ topology.kinesis(of: $0)?.endpoint }).first(where: kinesis.contains) {
      return ("the Kinesis streams at \(shared)", "Change or remove 'kinesis' in the copy's topology")
    }
    // Only the jobs that were copied along have the same file names. They go on at the first start.
    guard lastSettings.contains(where: { $0.folder != path }) else { return nil }
    let buckets = files.compactMap { try? CoordinatorSettings.load(path: $0).buckets?.address }
    return topology.regions.map { topology.buckets(of: $0, in: self).address }.first(where: buckets.contains).map {
      ("the buckets at \($0)", "Change or remove 'buckets' in the copy's topology")
    }
  }
}

extension StorePlace {
  fileprivate var address: String {
    switch self {
    case .folder(let path): path
    case .s3(let service): service.endpoint
    }
  }
}
