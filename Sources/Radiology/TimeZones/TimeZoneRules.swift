internal import Dates
internal import Glibc
internal import OS

/// The offsets of a time zone from UTC. All times and offsets are in seconds.
package struct TimeZoneRules: Sendable {
  package static let utc = TimeZoneRules(name: "UTC", changes: ZoneChanges(first: 0))

  private static let daySeconds = 86_400
  private static let fileBytesMax = 1 << 20

  /// As in tzdata. Empty for a fixed offset.
  package let name: String
  private let changes: ZoneChanges

  package static var folder: String { getenv("TZDIR").map { String(cString: $0) } ?? "/usr/share/zoneinfo" }

  private init(name: String, changes: ZoneChanges) {
    self.name = name
    self.changes = changes
  }

  package init(offset: Int) { self.init(name: "", changes: ZoneChanges(first: offset)) }

  /// Reads a zone of the system's tzdata, such as `Europe/Berlin`.
  package init?(named name: String) {
    if name == Self.utc.name {
      self = .utc
      return
    }
    guard let file = try? Files.read("\(Self.folder)/\(name)", bytesMax: Self.fileBytesMax),
      let changes = ZoneChanges(file: file)
    else { return nil }
    self.init(name: name, changes: changes)
  }

  /// - Parameter second: since 1970.
  package func offset(at second: Int) -> Int { changes.offset(at: second) }

  /// For what the zone's clocks show. A time that occurs twice, or not at all, has the offset from before the change.
  package func offset(atLocal second: Int) -> Int {
    let around = [offset(at: second - Self.daySeconds), offset(at: second + Self.daySeconds)]
    return around.first { offset(at: second - $0) == $0 } ?? around[0]
  }

  /// Reads `+HHMM` or `-HHMM`, as HL7 and DICOM write an offset.
  package static func offset(_ text: Substring) -> Int? {
    guard text.count == 5, text.first == "+" || text.first == "-", let number = Int(text), abs(number) <= 1_400,
      abs(number) % 100 < 60
    else { return nil }
    return number / 100 * 3_600 + number % 100 * 60
  }

  /// `-0800`, or `-08:00` with a colon as the separator.
  package static func text(ofOffset offset: Int, separator: String = "") -> String {
    let minutes = abs(offset) / 60
    return "\(offset < 0 ? "-" : "+")\(padded(minutes / 60, 2))\(separator)\(padded(minutes % 60, 2))"
  }
}
