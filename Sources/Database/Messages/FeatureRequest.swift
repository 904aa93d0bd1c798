public import Bytes

/// A request that a feature sends to the leader of a shard. It is answered with ``Answer/feature(_:)`` or a refusal.
///
/// To add a request, conform a type to this protocol in the feature's folder, and name it in ``FeatureRequests/types``.
public protocol FeatureRequest: Sendable {
  /// The byte that stands for the type on the wire, 64 or above. Never give a number to another type.
  static var tag: UInt8 { get }

  static var traits: RequestTraits { get }

  /// Roughly how many bytes a node looks at when it takes the request in.
  var bytesCarried: Int { get }

  /// Whether a node with a full disk refuses it. The type's traits decide, unless it says otherwise.
  var needsRoom: Bool { get }

  func encode(into writer: inout ByteWriter)

  init(from reader: inout ByteReader) throws(MalformedBytes)
}

extension FeatureRequest {
  public var bytesCarried: Int { 0 }

  public var needsRoom: Bool { has(.needsRoom) }

  public func has(_ trait: RequestTraits) -> Bool { Self.traits.contains(trait) }
}

/// How coordinators and nodes treat a ``FeatureRequest``.
public struct RequestTraits: OptionSet, Sendable {
  public var rawValue: UInt8

  public init(rawValue: UInt8) { self.rawValue = rawValue }

  /// It changes nothing.
  public static let readOnly: RequestTraits = .init(rawValue: 1)
  /// It carries an ``OperationStamp``: a repeat gets the first answer and is not applied again.
  public static let stamped: RequestTraits = .init(rawValue: 2)
  /// It stores new data, so a node with a full disk refuses it.
  public static let needsRoom: RequestTraits = .init(rawValue: 4)
  /// It completes earlier work, so the coordinator repeats it even if the node is overloaded.
  public static let persistent: RequestTraits = .init(rawValue: 8)
  /// It changes items, so eventual reads go to the leader for a moment afterwards.
  public static let changesItems: RequestTraits = .init(rawValue: 16)
  /// The node's services see it before the replica does.
  public static let forService: RequestTraits = .init(rawValue: 32)
  /// It concerns no items, so a shard still takes it after its split. Others get `wrongShard` there.
  public static let outlivesSplit: RequestTraits = .init(rawValue: 64)
  /// The leader may need several turns of its loop to evaluate it.
  public static let takesSteps: RequestTraits = .init(rawValue: 128)
}

enum FeatureRequests {
  /// The requests of all features.
  private static let types: [any FeatureRequest.Type] =
    transactions + backups + splits + [LoadItems.self, AskArrival.self, StopReplication.self, AskHeardNodes.self]

  static let byTag: [UInt8: any FeatureRequest.Type] = Dictionary(uniqueKeysWithValues: types.map { ($0.tag, $0) })
}
