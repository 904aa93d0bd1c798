public import Environment
import Messages

/// What a data directory says about the nodes that its cluster was made with.
public enum RecordedFounders {
  /// Their numbers, ascending, whether the node runs or not. Nil if the directory has no data.
  public static func read(_ directory: String, on disk: any Disk) throws -> [UInt32]? {
    try Identity.read(disk, directory)?.nodes.map(\.rawValue)
  }

  /// Whether the nodes of two directories would refuse each other because they are from different foundings of their
  /// region. False if one has no data.
  public static func areApart(_ one: String, _ other: String, on disk: any Disk) throws -> Bool {
    guard let first: Identity = try Identity.read(disk, one), let second: Identity = try Identity.read(disk, other)
    else { return false }
    return [(first, second), (second, first)].contains { (witness: Identity, peer: Identity) in
      witness.seen.contains { $0.node == peer.node && Founding.differs($0.incarnation, peer.incarnation) }
    }
  }
}
