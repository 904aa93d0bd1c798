import Catalog
public import Environment
import Messages

/// What a data directory says about the nodes that its cluster was made with.
public enum RecordedFounders {
  /// Their numbers, ascending, whether the node runs or not. Nil if the directory has no data.
  public static func read(_ directory: String, on disk: any Disk) throws -> [UInt32]? {
    try Identity.read(disk, directory)?.nodes.map(\.rawValue)
  }

  /// How many replicas each group has, by the newest members in these directories. Nil if none has members.
  public static func copies(_ directories: [String], on disk: any Disk) -> [UInt32: Int]? {
    let known = directories.compactMap { (try? Identity.read(disk, $0))?.members }
    guard let members = known.max(by: { $0.version < $1.version }) else { return nil }
    let born = members.places.filter { !members.isUnborn($0.shard) }
    return Dictionary(born.map { ($0.shard.rawValue, $0.nodes.count) }, uniquingKeysWith: max)
  }

  /// Whether the nodes of two directories would refuse each other because they are from different foundings of their
  /// region. False if one has no data. Throws if the disk fails, because that may pass.
  ///
  /// False also if the leaver's identity was read and is of no use: a damaged node must stay replaceable.
  public static func areApart(_ leaver: String, _ other: String, on disk: any Disk) throws -> Bool {
    let first: Identity?
    do { first = try Identity.read(disk, leaver) } catch is NodeFailure { return false }
    guard let first, let second: Identity = try Identity.read(disk, other) else { return false }
    return [(first, second), (second, first)].contains { (witness: Identity, peer: Identity) in
      witness.seen.contains { $0.node == peer.node && Founding.differs($0.incarnation, peer.incarnation) }
    }
  }
}
