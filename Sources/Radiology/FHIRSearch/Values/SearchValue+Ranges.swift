internal import FHIRModel
internal import Items

extension SearchValue {
  static func key(microseconds: Int64) -> [UInt8] { withUnsafeBytes(of: (microseconds ^ .min).bigEndian, Array.init) }

  /// Nil for an open end.
  static func microseconds(of key: [UInt8]) -> Int64? {
    key.count == 8 ? key.reduce(0) { $0 << 8 | Int64($1) } ^ .min : nil
  }

  static func time(in node: FHIRNode) -> Self? {
    switch node.typeName {
    case "date", "dateTime", "instant": return moment(node.value)
    case "Period": return period(node.value)
    case "Timing":
      // R4 searches only the outer limits of a schedule.
      let parts = node.value.all("event").map(moment) + [period(node.value["repeat"]?["boundsPeriod"])]
      let ends = parts.flatMap { [$0?.key, $0?.high] }.compactMap(\.self).sorted { $0.lexicographicallyPrecedes($1) }
      return Self(from: ends.first, through: ends.last)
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

  private static func moment(_ value: JSONValue?) -> Self? {
    guard let text = value?.utf8, let span = FHIRTime(text)?.microseconds else { return nil }
    return Self(key: key(microseconds: span.lowerBound), high: key(microseconds: span.upperBound - 1))
  }

  private static func period(_ value: JSONValue?) -> Self? {
    Self(from: moment(value?["start"])?.key, through: moment(value?["end"])?.high)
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
