internal import Environment
internal import Glibc
public import Settings
internal import System

/// Replaces the master key of all key rings under a folder.
///
/// The new key is durable before any ring needs it, and the earlier keys stay. So every ring can be opened wherever
/// a rotation stops.
public struct KeyRotation: Sendable {
  private static let depthMax: Int = 4

  public let master: MasterKeys
  /// The rings that the current master key wraps now.
  public let rings: [String]
  /// The rings of other master keys, which were left alone.
  public let skipped: [String]

  /// - Parameter addsKey: first put a new key into the source, if it is a file.
  public static func run(under folder: String, source: MasterKeySource, addsKey: Bool) throws(KeyRingError)
    -> KeyRotation
  {
    var rotation: KeyRotation = try KeyRotation(folder, MasterKeys(source))
    guard !rotation.rings.isEmpty else {
      throw KeyRingError("\(source) opens no key ring under \(folder): see `gantry encryption status`")
    }
    if addsKey, case .file(let path) = source {
      try MasterKeys.addKey(toFile: path)
      rotation = try KeyRotation(folder, MasterKeys(source))
    }
    for ring: String in rotation.rings { try KeyRing.rewrap(ring, with: rotation.master) }
    return rotation
  }

  private init(_ folder: String, _ master: MasterKeys) throws(KeyRingError) {
    let known: [String] = master.fingerprints
    var (own, others): ([String], [String]) = ([], [])
    for path: String in try Self.files(under: folder) where path.hasSuffix(KeyRing.suffix) {
      if known.contains(try KeyRing.masterFingerprint(of: path)) { own.append(path) } else { others.append(path) }
    }
    self.master = master
    rings = own
    skipped = others
  }

  /// The paths of the files in a folder and the four levels below it, sorted. Follows symbolic links.
  public static func files(under folder: String, depth: Int = 0) throws(KeyRingError) -> [String] {
    let names: [String]
    do throws(DiskError) { names = try RealDisk().list(folder) } catch {
      if depth > 0, error.kind == .notFound { return [] }
      throw KeyRingError(error.description)
    }
    var paths: [String] = []
    for name: String in names where name != "lost+found" {
      let path: String = "\(folder)/\(name)"
      var status: stat = stat()
      guard stat(path, &status) == 0 else { continue }
      if status.st_mode & S_IFMT == S_IFREG { paths.append(path) }
      if status.st_mode & S_IFMT == S_IFDIR, depth < depthMax { paths += try files(under: path, depth: depth + 1) }
    }
    return paths
  }
}
