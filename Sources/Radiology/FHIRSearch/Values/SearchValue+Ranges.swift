internal import FHIRModel
internal import Items

extension SearchValue {
  static func key(microseconds: Int64) -> [UInt8] { withUnsafeBytes(of: (microseconds ^ .min).bigEndian, Array.init) }

  /// Nil for an open end.
  static func microseconds(of key: [UInt8]) -> Int64? {
    key.count == 8 ? key.reduce(0) { $0 << 8 | Int64($1) } ^ .min : nil
  }

  static func time(in node: FHIRNode) -> Self? {
    let value = node.value
    switch node.typeName {
    case "date", "dateTime", "instant": return Self(starts: [value], ends: [value])
    case "Period": return Self(starts: [value["start"]], ends: [value["end"]])
    case "Timing":
      // R4 searches only the outer limits of a schedule.
      let events: [JSONValue?] = value.all("event")
      let bounds = value["repeat"]?["boundsPeriod"]
      let start = bounds?["start"]
      let end = bounds?["end"]
      let hasBounds = start != nil || end != nil
      return Self(
        starts: hasBounds && start == nil ? [] : events + [start], ends: hasBounds && end == nil ? [] : events + [end])
    default: return nil
    }
  }

  static func amount(in node: FHIRNode) -> Self? {
    let value = node.value
    if let number = number(value) { return Self(key: number, high: number) }
    if node.typeName == "Range" {
      let (low, high) = (value["low"], value["high"])
      return Self(from: number(low?["value"]), through: number(high?["value"]))?.withUnit(of: low ?? high ?? .null)
    }
    let (number, comparator) = (number(value["value"]), value["comparator"]?.text?.first)
    return Self(from: comparator == "<" ? nil : number, through: comparator == ">" ? nil : number)?.withUnit(of: value)
  }

  private init?(from start: [UInt8]?, through end: [UInt8]?) {
    if start == nil && end == nil { return nil }
    let (low, high) = (start ?? Self.lowest, end ?? Self.highest)
    self.init(key: low, high: high.lexicographicallyPrecedes(low) ? low : high)
  }

  /// From the first start to the last end. A side without a date is open.
  private init?(starts: [JSONValue?], ends: [JSONValue?]) {
    func times(_ values: [JSONValue?]) -> [FHIRTime] { values.compactMap { $0?.utf8.flatMap(FHIRTime.init) } }
    let start = times(starts).map(StoredMoment.init(startOf:)).min { $0.microseconds < $1.microseconds }
    var end = times(ends).map(StoredMoment.init(endOf:)).max { $0.microseconds < $1.microseconds }
    if let start, end?.microseconds ?? .max < start.microseconds { end = start }
    self.init(
      from: start.map { Self.key(microseconds: $0.microseconds) },
      through: end.map { Self.key(microseconds: $0.microseconds) })
    scope = StoredMoment.scope(start: start, end: end)
  }

  private static func number(_ value: JSONValue?) -> [UInt8]? {
    if case .number(let text) = value { SearchNumber(text)?.key } else { nil }
  }

  private func withUnit(of quantity: JSONValue) -> Self {
    let currency = quantity["currency"]?.utf8
    let system = currency == nil ? quantity["system"]?.utf8 : Array("urn:iso:std:iso:4217".utf8)
    return Self(
      key: key, high: high, scope: Self.scope(system), text: quantity["unit"]?.utf8,
      detail: currency ?? quantity["code"]?.utf8)
  }
}
