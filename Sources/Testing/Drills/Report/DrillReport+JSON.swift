internal import Items
internal import Load

extension DrillReport {
  /// One object; the load's own report is its member `load`.
  public var json: [UInt8] {
    var writer = JSONWriter(capacity: 16_384)
    writer.beginObject()
    sheet.writeMembers(to: &writer)
    writer.member("ledgerWrites", ledgerWrites)
    writer.member("ledgerUnknown", ledgerUnknown)
    writer.key("load")
    writer.rawValue(Array(load.json.dropLast()))
    if let cost: CostEstimate = load.cost {
      writer.key("cost")
      writer.rawValue(cost.json)
    }
    writer.endObject()
    return writer.bytes
  }
}
