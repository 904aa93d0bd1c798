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
    writer.key("traffic")
    writer.value(Self.object(traffic.mapValues { Self.object($0.mapValues { .integer($0) }) }))
    writer.key("load")
    writer.rawValue(Array(load.json.dropLast()))
    if let cost: CostEstimate = load.cost {
      writer.key("cost")
      writer.rawValue(cost.json)
    }
    writer.endObject()
    return writer.bytes
  }

  private static func object(_ members: [String: JSONValue]) -> JSONValue {
    .object(members.sorted { $0.key < $1.key }.map { JSONValue.Member(name: Array($0.key.utf8), value: $0.value) })
  }
}
