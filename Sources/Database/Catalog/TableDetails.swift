import Bytes

/// The most that a table or an index on demand may take in a second; nil: no bound. Only real throttling enforces it.
public struct OnDemandLimits: Equatable, Sendable {
  public var readUnits: UInt64?
  public var writeUnits: UInt64?

  public init(readUnits: UInt64? = nil, writeUnits: UInt64? = nil) {
    self.readUnits = readUnits
    self.writeUnits = writeUnits
  }

  public var isEmpty: Bool { readUnits == nil && writeUnits == nil }
}

/// What a table, or an index of it, is to be ready for and may take at most. It is kept and shown: nodes take what they can.
public struct CapacityDetails: Equatable, Sendable {
  public var limits: OnDemandLimits = OnDemandLimits()
  /// Nil if nobody asked for more than every table has.
  public var warm: Throughput?

  public init(limits: OnDemandLimits = OnDemandLimits(), warm: Throughput? = nil) {
    self.limits = limits
    self.warm = warm
  }

  public var isEmpty: Bool { limits.isEmpty && warm == nil }
}

/// The resource policy of a table or of one of its streams.
public struct AttachedPolicy: Equatable, Sendable {
  /// The stream's label; nil for the table and its indexes.
  public var stream: String?
  /// JSON, checked by the coordinator that stored it.
  public var text: String
  public var revision: UInt64

  public init(stream: String?, text: String, revision: UInt64) {
    self.stream = stream
    self.text = text
    self.revision = revision
  }
}

/// Settings of a table that its shards need not know. Each region has its own.
public struct TableDetails: Equatable, Sendable {
  /// The ARN of the key that the table is said to be encrypted with; nil: the one that every table has.
  public var encryptionKey: String?
  public var capacity: CapacityDetails = CapacityDetails()
  /// By the names of global indexes; only those that have any.
  public private(set) var indexes: [String: CapacityDetails] = [:]
  /// When time to live was switched on or off last; nil if an earlier release did it, or nobody.
  public var timeToLiveChangedAtMs: UInt64?
  /// When the table was made, where it was on demand from then on and is no longer.
  public var onDemandSinceMs: UInt64?
  /// At most one for the table and for each stream.
  public var policies: [AttachedPolicy] = []
  /// Set while a restore or an import fills the table.
  public var fill: TableFill?
  public var options: [TableOption: [UInt8]] = [:]

  public init() {}

  public var isEmpty: Bool { self == TableDetails() }

  /// Of the global index of that name.
  public subscript(index name: String) -> CapacityDetails {
    get { indexes[name] ?? CapacityDetails() }
    set { indexes[name] = newValue.isEmpty ? nil : newValue }
  }

  /// Whether a request chose the standard class, which a table shows only then.
  public var namesStandardClass: Bool {
    get { self[note: "class"] != nil }
    set { self[note: "class"] = newValue ? (0, 0) : nil }
  }

  /// Two numbers that are noted about a change. They are stored like an index's details, under a name that no index can
  /// have, so that earlier releases read them and keep them.
  public subscript(note name: String) -> (UInt64, UInt64)? {
    get { indexes["#\(name)"]?.warm.map { ($0.readUnits, $0.writeUnits) } }
    set { indexes["#\(name)"] = newValue.map { CapacityDetails(warm: Throughput(readUnits: $0.0, writeUnits: $0.1)) } }
  }

  /// Those of the table and of its indexes: tables with provisioned throughput have none.
  public mutating func removeLimits() {
    capacity.limits = OnDemandLimits()
    for name in indexes.keys.ordered() { self[index: name].limits = OnDemandLimits() }
  }

  public mutating func keepIndexes(_ isKept: (String) -> Bool) { indexes = indexes.filter { isKept($0.key) } }
}
