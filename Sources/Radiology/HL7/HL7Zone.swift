package import TimeZones

/// The zone of a time stamp: its own offset, or a zone that the settings name.
public struct HL7Zone: Sendable {
  public static let utc: HL7Zone = HL7Zone(.utc)

  private let rules: TimeZoneRules

  package init(_ rules: TimeZoneRules) { self.rules = rules }

  /// The fixed offset that a time stamp ends with.
  public init?(offsetOf stamp: String) {
    guard let offset = TimeZoneRules.offset(stamp.drop { $0 != "+" && $0 != "-" }) else { return nil }
    self.init(TimeZoneRules(offset: offset))
  }

  /// A zone of the system, such as `Europe/Berlin`.
  public init?(named name: String) {
    guard let rules = TimeZoneRules(named: name) else { return nil }
    self.init(rules)
  }

  /// Whether the zone's clocks showed the time of a stamp that has an offset.
  package func agrees(with stamp: String) -> Bool {
    guard let time = HL7Time(stamp, in: self), let own = HL7Zone(offsetOf: stamp) else { return false }
    return own.offset(at: time.ms / 1_000) == offset(at: time.ms / 1_000)
  }

  func offset(at second: Int) -> Int { rules.offset(at: second) }

  func offset(atLocal second: Int) -> Int { rules.offset(atLocal: second) }
}
