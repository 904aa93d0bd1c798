public import Environment

/// How often and in what sizes a node writes archives.
public struct ArchivePace: Sendable {
  /// Cuts and their changes are stored this often, or at once when somebody waits for them.
  public var storeInterval: Span = .seconds(5)
  /// A table without changes stores a cut this often, so that the store alone shows that it is alive.
  public var idleInterval: Span = .seconds(3_600)
  /// The size at which an object of changes or a slice of a base ends.
  public var objectBytes: Int = 2 << 20
  /// A base is renewed once the changes since then outweigh both it and this.
  public var renewalBytesMin: UInt64 = 32 << 20
  /// A base with any changes since then is renewed at this age, so that deleted items leave the store in the end.
  public var baseAgeMsMax: UInt64 = 7 * 86_400_000
  /// What a shard keeps of one table for a store that is away. Beyond it the archive gets a gap (TRAPS 45).
  public var backlogBytesMax: UInt64 = 1 << 30

  public init() {}
}
