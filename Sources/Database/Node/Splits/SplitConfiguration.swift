public import Environment

/// How a node splits shards.
public struct SplitConfiguration: Sendable {
  /// How much of a parent is read at each tick for its children.
  public var sliceBytes = 2 << 20
  /// A parent stays this long after its last reader has finished. It still answers repeated steps of transactions.
  public var retirementDelay = Span.seconds(30)

  public init() {}
}
