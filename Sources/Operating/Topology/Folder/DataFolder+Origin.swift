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

  /// The archives that the settings of the cluster's nodes name. What lay in the folder's former place has come along.
  public var archives: [ArchiveSettings] {
    var found: [ArchiveSettings] = []
    for (_, settings, former) in lastSettings {
      guard var archive: ArchiveSettings = settings.archive else { continue }
      if case .folder(let place) = archive.place { archive.place = .folder(moved(place, from: former)) }
      if case .file(let key)? = archive.encryption { archive.encryption = .file(moved(key, from: former)) }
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

  func moved(_ file: String, from former: String) -> String {
    file.hasPrefix(former + "/") ? path + file.dropFirst(former.count) : file
  }

  /// Refuses to start a copy that would use the archive of its original. Both have the same ids, so each would change
  /// and delete the other's backups.
  package func checkCopy(_ state: ClusterState?, _ topology: Topology) throws(CommandError) {
    guard let state, let former: String = lastSettings.first(where: { $0.folder != path })?.folder,
      let original: DataFolder = try? DataFolder(existing: former), original.path != path,
      (try? ClusterState.load(original))?.cluster == state.cluster
    else { return }
    let taken: [String] = original.archives.map(\.description)
    for region: Topology.Region in topology.regions {
      guard let archive: String = topology.archive(of: region.name, in: self)?.description, taken.contains(archive)
      else { continue }
      throw CommandError(
        "\(path) is a copy of \(former), and both would write to the archive \(archive). Give the copy another "
          + "'archive' in its topology, or move the original away")
    }
  }
}
