internal import AuditFiles
internal import DocumentKit
internal import Environment
internal import KeyRings
internal import Lifecycle
internal import Losses
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

/// Finds out whether something may still need the earlier master keys after a rotation.
///
/// A rotation wraps only the key rings that it finds, so each place must be there and must be the right one.
struct EarlierKeys {
  static let packagedSettings = ["/etc/gantry/node.yaml", "/etc/gantry/coordinator.yaml"]

  private(set) var archives: [ArchiveSettings]
  private(set) var documents: DocumentKeys
  /// The key rings that the settings expect.
  private var rings: [String]
  private let folder: DataFolder
  private let hasSettings: Bool

  /// - Parameter configs: the settings of this host's processes, if they belong to no local cluster.
  init(_ folder: DataFolder, configs: [String]) throws {
    let paths = configs.isEmpty && !folder.hasNodeSettings ? Self.packagedSettings.filter(Files.exists) : configs
    (self.folder, archives, rings) = (folder, folder.archives, folder.nodeRings)
    let others = paths.filter { (try? DocumentSettings(path: $0)) == nil }
    documents = DocumentKeys(folder)
    documents.services += paths.compactMap { try? DocumentSettings(path: $0) }
    hasSettings = folder.hasNodeSettings || !others.isEmpty
    for path in others { try read(path) }
  }

  private mutating func read(_ path: String) throws {
    if let coordinator = try? CoordinatorSettings.load(path: path, insecureListen: true, enableFaults: true) {
      if let archive = coordinator.archive { archives.append(archive) }
      if let ring = coordinator.authentication.ring { rings.append(ring.file) }
      if let audit = coordinator.audit, audit.encryption != nil {
        rings.append(AuditFolder(audit.folder).ringPath)
      }
      return
    }
    let node = try NodeSettings.load(path: path, insecureListen: true, enableFaults: true)
    if node.encryption != nil { rings.append("\(node.data)/\(MasterKeySource.nodeRing)") }
    guard var archive = node.claimedArchive(settingsPath: path) else { return }
    archive.encryption = archive.encryption ?? node.encryption
    archives.append(archive)
  }

  /// The loss of all keys but the first.
  ///
  /// - Parameter stores: the sealed archives and tiers.
  func loss(of master: MasterKeys, stores: [ArchiveSettings]) throws -> Loss {
    let earlier = Array(master.fingerprints.dropFirst())
    let what = "the master key\(earlier.count > 1 ? "s" : "") \(earlier.joined(separator: ", "))"
    let missing = try ringObstacle(earlier) ?? archiveObstacle(master) ?? documents.obstacle()
    let obstacle = missing ?? Self.closedRing(in: stores)
    return Loss(.forget, what, obstacle.map { .lastCopy(advice: "\($0), or leave out --forget") } ?? .named)
  }

  private func ringObstacle(_ fingerprints: [String]) throws -> String? {
    let reached = try KeyRotation.files(under: folder.path).filter { $0.hasSuffix(KeyRing.suffix) }.map(Files.resolved)
    for ring in rings {
      guard Files.exists(ring) else {
        return "\(ring) is missing, and may still need that key. Mount its disk or start its process"
      }
      if try !reached.contains(Files.resolved(ring)), try fingerprints.contains(KeyRing.masterFingerprint(of: ring)) {
        return "\(ring) needs that key, and lies outside --data. First run `gantry encryption rotate --no-new-key` "
          + "with its folder as --data"
      }
    }
    return nil
  }

  private func archiveObstacle(_ master: MasterKeys) -> String? {
    guard hasSettings else {
      return "\(folder.path) does not say where the archive is. Name the settings of this host with --config"
    }
    for archive in archives {
      do {
        let isRemembered = try ArchiveOwnership(archive)?.confirmIdentity() ?? false
        if !isRemembered, mayBeUnmounted(archive) {
          return "the archive \(archive) is empty, as if its disk were not mounted. Mount it, or make a first backup"
        }
        if let need = try ArchivedUserRings.need(ofEarlier: master, in: archive) {
          return advice(for: need, in: archive)
        }
      } catch {
        return "the archive \(archive) may still need that key (\(error)). Repair that"
      }
    }
    return nil
  }

  /// For an archive without a remembered identity. The regions of a local cluster share the folder above theirs.
  private func mayBeUnmounted(_ archive: ArchiveSettings) -> Bool {
    guard archive.encryption != nil, case .folder(let path) = archive.place else { return false }
    if folder.holds(archive), !Files.exists(folder.archivePath) { return false }
    let parent = path.split(separator: "/").dropLast().map { "/\($0)" }.joined()
    return Files.names(in: folder.hasNodeSettings ? parent : path).isEmpty
  }

  private func advice(for need: ArchivedUserRings.Need, in archive: ArchiveSettings) -> String {
    switch need {
    case .newestRecord:
      return "the archived users need that key. While the cluster is up, first run "
        + "`gantry backup verify\(folder.dataFlag)`"
    case .earlierRecord(let pattern):
      return "the archived users of an earlier cluster need that key. If no restore will go back to that cluster, "
        + "delete \(pattern) in \(archive)"
    }
  }

  private static func closedRing(in stores: [ArchiveSettings]) -> String? {
    for store in stores {
      do { try checkArchiveKeys(store, withFirstKeyAlone: false) } catch {
        return "the remaining key would not open all of \(store) (\(error)). Repair that"
      }
    }
    return nil
  }
}
