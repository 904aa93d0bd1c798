/// What requests would cost on Amazon DynamoDB with on-demand capacity.
public struct CostEstimate: Sendable, Equatable, Decodable {
  public var units: BilledUnits
  /// How long the requests went on.
  public var seconds: Double
  public var prices: PriceList
  /// Sentences on how the units were counted.
  public var notes: [String]

  private static let secondsIn30Days: Double = 30 * 86_400

  public init(_ units: BilledUnits, seconds: Double, prices: PriceList = .builtIn, notes: [String] = []) {
    self.units = units
    self.seconds = seconds
    self.prices = prices
    self.notes = notes
  }

  /// The cost of a load; nil if the service reported no capacity.
  init?(calls: [BilledCalls], seconds: Double, regions: Int, prices: PriceList) {
    let samples: Int = calls.reduce(0) { $0 + $1.samples }
    guard samples > 0 else { return nil }
    let succeeded: Int = calls.reduce(0) { $0 + $1.succeeded }
    let unknown: Int = calls.filter { $0.samples == 0 }.reduce(0) { $0 + $1.succeeded + $1.cancelled }
    var notes: [String] = [
      "Units are based on the capacity that the service reported for \(samples) of \(succeeded) successful requests.",
      "Preparation, warm-up and attempts that ended in an error are left out.",
    ]
    if unknown > 0 {
      notes.append("\(unknown) requests are left out: the service reported no capacity for their kind.")
    }
    if regions > 1 { notes.append("Writes are billed in \(regions) regions, all at these prices.") }
    let units: BilledUnits = calls.reduce(BilledUnits()) { $0 + $1.units(regions: regions) }
    self.init(units, seconds: seconds, prices: prices, notes: notes)
  }

  /// In the currency of the prices.
  public var total: Double { charges.reduce(0) { $0 + $1.amount } }

  /// If the requests went on at the same rate; nil if they took no time.
  public var totalIn30Days: Double? { seconds > 0 ? total / seconds * Self.secondsIn30Days : nil }

  struct Charge {
    var name: String
    var units: Double
    var perMillion: Double

    var amount: Double { units * perMillion / 1e6 }
  }

  var charges: [Charge] {
    [
      Charge(name: "reads", units: units.reads, perMillion: prices.perMillion.reads),
      Charge(name: "writes", units: units.writes, perMillion: prices.perMillion.writes),
      Charge(name: "replicated writes", units: units.replicatedWrites, perMillion: prices.perMillion.replicatedWrites),
      Charge(name: "stream reads", units: units.streamReads, perMillion: prices.perMillion.streamReads),
    ]
  }
}

extension BilledCalls {
  /// A refusal reports no capacity. A cancelled transaction counts like a committed one, and a failed condition as the
  /// smallest write. Neither reaches other regions.
  fileprivate func units(regions: Int) -> BilledUnits {
    let mean: Double = samples > 0 ? sampledUnits / Double(samples) : 0
    let done: Double = mean * Double(succeeded)
    let local: Double = done + mean * Double(cancelled) + Double(failedConditions)
    if isRead { return BilledUnits(reads: local) }
    guard regions > 1 else { return BilledUnits(writes: local) }
    // The items of a transaction reach other regions as plain writes.
    let remote: Double = method.contains("Transact") ? done / 2 : done
    return BilledUnits(replicatedWrites: local + remote * Double(regions - 1))
  }
}
