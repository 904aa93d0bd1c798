/// What requests would cost on Amazon DynamoDB with on-demand capacity. The target `Load` calculates and shows it.
public struct CostEstimate: Sendable, Equatable {
  public var units: BilledUnits
  /// How long the requests went on.
  public var seconds: Double
  public var prices: PriceList
  /// Sentences on how the units were counted.
  public var notes: [String]

  package init(units: BilledUnits, seconds: Double, prices: PriceList, notes: [String]) {
    self.units = units
    self.seconds = seconds
    self.prices = prices
    self.notes = notes
  }
}

/// Request units, as Amazon bills them.
public struct BilledUnits: Sendable, Equatable {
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
}

/// The content of a price file.
public struct PriceList: Sendable, Equatable {
  /// The day on which the prices held, such as `2026-09-11`.
  public var date: String
  public var region: String
  public var currency: String
  public var source: String
  /// The price of a million units of each kind.
  public var perMillion: BilledUnits

  package init(date: String, region: String, currency: String, source: String, perMillion: BilledUnits) {
    self.date = date
    self.region = region
    self.currency = currency
    self.source = source
    self.perMillion = perMillion
  }
}
