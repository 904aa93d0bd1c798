import Environment
public import Messages

/// A partition that got many of a node's requests in the last whole window.
public struct HotPartition: Sendable {
  public var shard: ShardID
  /// The key of one of its rows. It may name a patient, and its hash can be guessed: only operators may see either.
  public var key: RowKey
  public var requestsPerSecond: UInt64
  /// Of the gets, writes, queries and transactions of its shard on this node.
  public var percentOfShard: UInt64
}

/// Finds the busiest partitions in a sample of the requests, with a fixed number of counters (Misra and Gries, 1982). A count
/// is too low by at most 1/33 of the samples.
///
/// A request that is not sampled costs a multiplication. A sampled one keeps a reference to its key, and copies nothing.
struct KeySampler {
  private struct Counter {
    var hash: UInt64
    var shard: ShardID
    var key: RowKey
    var samples: UInt64
  }

  /// Finds the partition that has most of a shard's samples, if one has (Boyer and Moore's majority vote).
  private struct Tally {
    var samples: UInt64 = 0
    var candidate: UInt64 = 0
    var lead = 0
    /// Of the candidate, since it took the lead.
    var hits: UInt64 = 0

    mutating func add(_ hash: UInt64) {
      samples += 1
      if lead == 0, hash != candidate { (candidate, hits) = (hash, 0) }
      lead += hash == candidate ? 1 : -1
      if hash == candidate { hits += 1 }
    }
  }

  private static let sampleBits: UInt64 = 4
  private static let countersMax: Int = 32
  /// Fewer samples are chance.
  private static let samplesMin: UInt64 = 8
  private static let shownMax: Int = 5

  /// A fixed stride would miss a key that a client asks for in a fixed rhythm.
  private var dice: UInt64 = 0
  private var counters: [Counter] = []
  /// By the number of the shard.
  private var shardSamples: [Tally] = []
  private var spreadRates: [UInt64] = []
  /// Busiest first.
  private(set) var hottest: [HotPartition] = []

  init() { counters.reserveCapacity(Self.countersMax) }

  @inline(__always) mutating func picksNext() -> Bool {
    dice = dice &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return dice >> (64 - Self.sampleBits) == 0
  }

  mutating func sample(_ operation: Operation, of shard: ShardID) {
    let single = Self.partition(of: operation)
    guard let key = single ?? Self.firstKey(ofTransaction: operation), key.bytes.count > RowKey.headerBytes else {
      return
    }
    while shardSamples.count <= shard.rawValue { shardSamples.append(Tally()) }
    shardSamples[Int(shard.rawValue)].add(key.hash)
    guard single != nil else { return }
    // The hash covers the table too.
    let hash: UInt64 = key.hash
    if let place: Int = counters.firstIndex(where: { $0.hash == hash && $0.shard == shard }) {
      counters[place].samples += 1
    } else if counters.count < Self.countersMax {
      counters.append(Counter(hash: hash, shard: shard, key: key, samples: 1))
    } else {
      for place in counters.indices { counters[place].samples -= 1 }
      counters.removeAll { $0.samples == 0 }
    }
  }

  private static func firstKey(ofTransaction operation: Operation) -> RowKey? {
    switch operation {
    case .feature(let request as WriteTogether): request.actions.first?.write.key
    case .feature(let request as PrepareTransaction): request.actions.first?.write.key
    case .feature(let request as ReadTogether): request.keys.first
    default: nil
    }
  }

  /// Nil for a scan, and for all that names no single partition.
  private static func partition(of operation: Operation) -> RowKey? {
    let header: Int = RowKey.headerBytes
    switch operation {
    case .get(let key, _): return key.bytes.count > header ? key : nil
    case .write(let write): return write.key.bytes.count > header ? write.key : nil
    case .range(let read) where read.lower.bytes.count > header && read.upper.bytes.count > header:
      return read.lower.hash == read.upper.hash ? read.lower : nil
    default: return nil
    }
  }

  /// A shard's requests a second in the last window, without those of a partition that got most of them.
  func spreadRate(of shard: ShardID) -> UInt64 {
    shard.rawValue < spreadRates.count ? spreadRates[Int(shard.rawValue)] : 0
  }

  mutating func endWindow(lasting span: Span) {
    let milliseconds: UInt64 = max(1, span.nanoseconds / 1_000_000)
    hottest = []
    while hottest.count < Self.shownMax,
      let place: Int = counters.indices.max(by: { counters[$0].samples < counters[$1].samples }),
      counters[place].samples >= Self.samplesMin
    {
      let counter: Counter = counters.remove(at: place)
      hottest.append(
        HotPartition(
          shard: counter.shard, key: counter.key,
          requestsPerSecond: (counter.samples << Self.sampleBits) * 1_000 / milliseconds,
          percentOfShard: counter.samples * 100 / shardSamples[Int(counter.shard.rawValue)].samples))
    }
    counters.removeAll(keepingCapacity: true)
    spreadRates = shardSamples.map { (($0.samples - $0.hits) << Self.sampleBits) * 1_000 / milliseconds }
    shardSamples.removeAll(keepingCapacity: true)
  }
}
