public import Environment
import Messages

/// What a data directory says about the nodes that its cluster was made with.
public enum RecordedFounders {
  /// Their numbers, ascending, whether the node runs or not. Nil if the directory has no data.
  public static func read(_ directory: String, on disk: any Disk) throws -> [UInt32]? {
    try Identity.read(disk, directory)?.nodes.map(\.rawValue)
  }
}
