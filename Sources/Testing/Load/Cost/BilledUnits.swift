/// Request units, as Amazon bills them. The rules are those of *Read and write capacity* in the Developer Guide.
public struct BilledUnits: Sendable, Equatable, Decodable {
  public var reads: Double
  public var writes: Double
  /// Writes to global tables, summed over all regions.
  public var replicatedWrites: Double
  /// Calls of `GetRecords`.
  public var streamReads: Double

  public init(reads: Double = 0, writes: Double = 0, replicatedWrites: Double = 0, streamReads: Double = 0) {
    self.reads = reads
    self.writes = writes
    self.replicatedWrites = replicatedWrites
    self.streamReads = streamReads
  }

  /// One unit for each 4 KB. An eventually consistent read costs half of that, and a transaction twice as much.
  public static func read(bytes: Int, isConsistent: Bool, isTransactional: Bool = false) -> BilledUnits {
    let factor: Double = isTransactional ? 2 : isConsistent ? 1 : 0.5
    return BilledUnits(reads: steps(bytes, of: 4_096) * factor)
  }

  /// One unit for each KB, also if a condition fails. A transaction costs twice as much.
  public static func write(bytes: Int, isTransactional: Bool = false) -> BilledUnits {
    BilledUnits(writes: steps(bytes, of: 1_024) * (isTransactional ? 2 : 1))
  }

  /// The same requests on a table in so many regions. Every region bills each write.
  public func replicated(regions: Int) -> BilledUnits {
    guard regions > 1 else { return self }
    return BilledUnits(
      reads: reads, replicatedWrites: replicatedWrites + writes * Double(regions), streamReads: streamReads)
  }

  public static func + (left: BilledUnits, right: BilledUnits) -> BilledUnits {
    BilledUnits(
      reads: left.reads + right.reads, writes: left.writes + right.writes,
      replicatedWrites: left.replicatedWrites + right.replicatedWrites,
      streamReads: left.streamReads + right.streamReads)
  }

  private static func steps(_ bytes: Int, of size: Double) -> Double { max(1, (Double(bytes) / size).rounded(.up)) }
}
