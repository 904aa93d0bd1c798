internal import Bytes
internal import Environment
internal import OS
internal import Settings

/// Tells a cluster's archive from another one at its place, and from the mount point of its disk. Calls block.
///
/// The archive has the object `owner/identity`, which is never sealed. The cluster keeps a copy from its first write on.
struct ArchiveIdentity: Sendable {
  private struct Record: Codable {
    var format = 1
    var id = (0..<2).map { _ in UInt64.random(in: 0 ... .max).digits(16) }.joined()
    /// The ids that an adoption has ended. A process that remembers one of them follows this archive.
    var replaces: [String] = []
  }

  enum Finding: Equatable {
    /// The cluster has not used an archive yet.
    case unremembered
    case same
    case doubtful(cause: String)
  }

  private static let name = "identity"

  private let archive: ArchiveSettings
  private let store: any Bucket
  private let copyPath: String?

  /// - Parameter copyPath: nil for a process that cannot remember.
  init(of archive: ArchiveSettings, copyPath: String?) {
    self.archive = archive
    self.copyPath = copyPath
    store = openPlainPlace(of: archive.part("owner"))
  }

  var isRemembered: Bool { copyPath.map { !Files.isMissing($0) } ?? false }

  /// A write that has passed its check just before the disk left must not make the archive's folder again.
  var allowsNewFolders: Bool { !isRemembered || (try? stored()) != nil }

  func check() throws(ObjectStoreError) -> Finding {
    guard let copyPath, isRemembered else { return .unremembered }
    guard let remembered = copy else {
      return .doubtful(cause: "\(copyPath) cannot be read, so nothing proves that \(archive) is this cluster's archive")
    }
    guard let bytes = try stored() else {
      return .doubtful(cause: "this cluster has an archive, but it is not at \(archive)")
    }
    guard let found = Self.decode(bytes) else {
      return .doubtful(cause: "owner/\(Self.name) in \(archive) is damaged, or of a newer release")
    }
    if found.id == remembered.id { return .same }
    guard found.replaces.contains(remembered.id) else {
      return .doubtful(cause: "\(archive) holds another archive than this cluster's")
    }
    try? keep(bytes)
    return .same
  }

  /// Gives the archive an identity if it has none, and remembers it. Only the archive's owner may call this.
  func remember() throws(ObjectStoreError) {
    guard copyPath != nil, !isRemembered else { return }
    if try stored() == nil { try create(Record()) }
    guard let bytes = try stored(), Self.decode(bytes) != nil else { return }
    try keep(bytes)
  }

  /// Makes whatever lies at the archive's place the cluster's archive.
  ///
  /// The id is always new. Otherwise an archive that was given up could pass as the successor of its own successor.
  func renew() throws(ObjectStoreError) {
    let replaced = copy.map { $0.replaces + [$0.id] } ?? []
    try store.delete(Self.name)
    try create(Record(replaces: replaced))
    if let bytes = try stored() { try keep(bytes) }
  }

  private var copy: Record? { copyPath.flatMap { try? Files.read($0) }.flatMap(Self.decode) }

  private func stored() throws(ObjectStoreError) -> [UInt8]? {
    do { return try store.get(Self.name) } catch {
      guard error.kind == .notFound else { throw error }
      return nil
    }
  }

  /// If another process is faster, its record counts.
  private func create(_ record: Record) throws(ObjectStoreError) {
    do { try store.put(Self.name, Array(JSONCoding.encode(record).utf8)) } catch {
      guard error.kind == .exists else { throw error }
    }
  }

  private func keep(_ bytes: [UInt8]) throws(ObjectStoreError) {
    guard let copyPath else { return }
    do throws(CommandError) {
      try Files.replace(copyPath, with: bytes)
      try Files.syncNames(in: String(copyPath[..<(copyPath.lastIndex(of: "/") ?? copyPath.endIndex)]))
    } catch {
      throw ObjectStoreError(.unavailable, error.message)
    }
  }

  private static func decode(_ bytes: [UInt8]) -> Record? {
    (try? JSONCoding.decode(Record.self, from: bytes)).flatMap { $0.format == 1 ? $0 : nil }
  }
}
