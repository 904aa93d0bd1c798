internal import Items

extension CostEstimate {
  /// One object, without a line break.
  public var json: [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.member("total", total)
    writer.member("totalIn30Days", totalIn30Days)
    writer.member("seconds", seconds)
    units.write("units", to: &writer)
    prices.write("prices", to: &writer)
    writer.array("notes", notes) { $0.string($1) }
    writer.array("notCounted", Self.notCounted) { $0.string($1) }
    writer.endObject()
    return writer.bytes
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

  fileprivate func write(_ name: StaticString, to writer: inout JSONWriter) {
    writer.key(name)
    writer.beginObject()
    writer.member("reads", reads)
    writer.member("writes", writes)
    writer.member("replicatedWrites", replicatedWrites)
    writer.member("streamReads", streamReads)
    writer.endObject()
  }
}

extension PriceList {
  fileprivate init(_ prices: ReportMember) throws(ReportError) {
    self.init(
      date: try prices["date"].string(), region: try prices["region"].string(),
      currency: try prices["currency"].string(), source: try prices["source"].string(),
      perMillion: try BilledUnits(prices["perMillion"]))
  }

  fileprivate func write(_ name: StaticString, to writer: inout JSONWriter) {
    writer.key(name)
    writer.beginObject()
    writer.member("date", date)
    writer.member("region", region)
    writer.member("currency", currency)
    writer.member("source", source)
    perMillion.write("perMillion", to: &writer)
    writer.endObject()
  }
}
