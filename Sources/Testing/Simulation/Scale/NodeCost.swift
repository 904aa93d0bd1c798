import Messages
import Node

/// What one node sent during a ``ScaleRun``, and what it held at the end.
public struct NodeCost: Sendable {
  public var replicas = 0
  public var resting = 0
  /// Frames with Raft's messages, and beats.
  public var consensusMessages = 0
  /// Frames with requests, answers and snapshots, to nodes and coordinators.
  public var otherMessages = 0
  /// Without the headers of the transport.
  public var sentBytes = 0
  /// What the end of the node gave back to the allocator.
  public var heapBytes = 0

  mutating func count(_ effects: NodeEffects) {
    var others = effects.bulk.map(\.bytes)
    for (_, requests) in effects.requests { others += OperationFrame.encode(requests) }
    for (_, responses) in effects.responses { others += OperationFrame.encode(responses) }
    consensusMessages += effects.consensus.count
    otherMessages += others.count
    for frame in effects.consensus.map(\.bytes) + others { sentBytes += frame.count }
  }
}
