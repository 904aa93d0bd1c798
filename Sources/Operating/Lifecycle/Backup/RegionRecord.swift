internal import Bytes
internal import Environment
internal import OS
internal import Topology

/// What a restore needs before it can start a region. The archive keeps the newest record of each founding.
struct RegionRecord: Codable, Sendable {
  /// `cluster/state/SEQUENCE-FOUNDED-STAMP-CRC`, all hexadecimal. The object is JSON.
  private struct Name {
    static let prefix = "cluster/state/"

    var sequence: UInt64
    var foundedMs: UInt64
    var stamp: UInt64
    var checksum: UInt64

    var text: String {
      Self.prefix + [sequence, foundedMs, stamp, checksum].map { $0.digits(16) }.joined(separator: "-")
    }

    /// Oldest first.
    static func all(in store: any ObjectStore) throws -> [Name] {
      var names: [Name] = []
      try store.forEach(prefix: prefix) { object in
        let fields = object.name.dropFirst(prefix.count).split(separator: "-").compactMap { UInt64($0, radix: 16) }
        guard fields.count == 4 else { return }
        names.append(Name(sequence: fields[0], foundedMs: fields[1], stamp: fields[2], checksum: fields[3]))
      }
      return names
    }
  }

  var format = 1
  var cluster: String
  /// See ``ClusterState/foundedMs``.
  var foundedMs: Int
  var shape: ClusterState.Members
  /// Whether the shape is no longer that of the topology.
  var hasGrown: Bool
  /// Whether a table has recovery or a backup.
  var hasTables: Bool
  var backsUp: Bool
  /// The audit chains that the archive must have.
  var chains: [String]
  /// Where clients expect the services.
  var portClaims: [PortClaim]?
  var keys: ClusterKeys.Stored?
  /// Nil in the record of an earlier release, as is ``stores``.
  var protections: [Protection]?
  /// The parts of the archive that had objects.
  var stores: [ArchivedStore]?

  /// What the cluster had. The record of an earlier release shows most of it by what it has archived.
  var knownProtections: [Protection] {
    if let protections { return protections }
    var kinds: [Protection.Kind] = backsUp ? [.backup] : []
    if !chains.isEmpty { kinds.append(.audit) }
    switch keys {
    case .sealed: kinds.append(.authentication)
    case .open(let keys):
      if keys.usersRing != nil { kinds.append(.authentication) }
      if keys.hasAuthority { kinds.append(.tls) }
    case nil: break
    }
    return kinds.map(Protection.init)
  }

  /// - Parameter timeMs: leaves out clusters that were founded later, as by a start on empty disks.
  static func newest(in store: any ObjectStore, foundedBy timeMs: Int? = nil) throws -> RegionRecord? {
    var missed: String?
    while true {
      let names = try Name.all(in: store)
      guard let name = names.last(where: { $0.foundedMs <= timeMs ?? .max }) ?? names.last else { return nil }
      let bytes: [UInt8]
      do { bytes = try store.get(name.text) } catch {
        // A running cluster may have replaced it.
        guard error.kind == .notFound, missed != name.text else { throw error }
        missed = name.text
        continue
      }
      guard CRC32C.checksum(bytes) == name.checksum else { throw ObjectStoreError(.damaged, "\(name.text) is damaged") }
      guard let record = try? JSONCoding.decode(Self.self, from: bytes), record.format == 1 else {
        throw CommandError("\(name.text) has an unknown format: use the release that wrote it")
      }
      return record
    }
  }

  /// - Parameter stamp: stands for the content. Nothing is written if the newest record has it.
  func write(to store: any ObjectStore, stamp: UInt64, keys: () throws -> ClusterKeys.Stored?) throws {
    let earlier = try Name.all(in: store)
    guard earlier.last?.stamp != stamp else { return }
    var whole = self
    whole.keys = try keys()
    let bytes = Array(JSONCoding.encode(whole).utf8)
    let name = Name(
      sequence: (earlier.last?.sequence ?? 0) &+ 1, foundedMs: UInt64(clamping: foundedMs), stamp: stamp,
      checksum: UInt64(CRC32C.checksum(bytes)))
    try store.keep(name.text, bytes)
    for old in earlier where old.foundedMs == name.foundedMs { try? store.delete(old.text) }
  }
}
