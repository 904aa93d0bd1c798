internal import Items

extension CostEstimate {
  /// One object, without a line break.
  public var json: [UInt8] {
    JSONValue.members([
      "total": .decimal(total), "totalIn30Days": .decimal(totalIn30Days), "seconds": .decimal(seconds),
      "units": units.json, "prices": prices.json,
      "notes": .array(notes.map { .text($0) }), "notCounted": .array(Self.notCounted.map { .text($0) }),
    ]).serialized
  }

  init(_ cost: ReportMember) throws(ReportError) {
    let notes: [String] = try cost["notes"].elements { (note) throws(ReportError) in try note.string() }
    self.init(
      try BilledUnits(cost["units"]), seconds: try cost["seconds"].amount(), prices: try PriceList(cost["prices"]),
      notes: notes)
  }
}

extension BilledUnits {
  fileprivate init(_ units: ReportMember) throws(ReportError) {
    self.init(
      reads: try units["reads"].amount(), writes: try units["writes"].amount(),
      replicatedWrites: try units["replicatedWrites"].amount(), streamReads: try units["streamReads"].amount())
  }

  fileprivate var json: JSONValue {
    .members([
      "reads": .decimal(reads), "writes": .decimal(writes), "replicatedWrites": .decimal(replicatedWrites),
      "streamReads": .decimal(streamReads),
    ])
  }
}

extension PriceList {
  fileprivate init(_ prices: ReportMember) throws(ReportError) {
    self.init(
      date: try prices["date"].string(), region: try prices["region"].string(),
      currency: try prices["currency"].string(), source: try prices["source"].string(),
      perMillion: try BilledUnits(prices["perMillion"]))
  }

  fileprivate var json: JSONValue {
    .members([
      "date": .text(date), "region": .text(region), "currency": .text(currency), "source": .text(source),
      "perMillion": perMillion.json,
    ])
  }
}
