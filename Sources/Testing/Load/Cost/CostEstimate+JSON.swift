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
}

extension BilledUnits {
  fileprivate var json: JSONValue {
    .members([
      "reads": .decimal(reads), "writes": .decimal(writes), "replicatedWrites": .decimal(replicatedWrites),
      "streamReads": .decimal(streamReads),
    ])
  }
}

extension PriceList {
  fileprivate var json: JSONValue {
    .members([
      "date": .text(date), "region": .text(region), "currency": .text(currency), "source": .text(source),
      "perMillion": perMillion.json,
    ])
  }
}
