public import Bytes
public import Items

/// Which items have expired at a time (*Using time to live*, Developer Guide): those whose attribute is a Number of
/// seconds since 1970 that has passed, and not by more than five years.
public struct ExpiryRule: Sendable {
  private let attribute: [UInt8]
  private let latest: Number
  /// An item with an earlier time never expires.
  let earliest: Number

  /// A year is 365 days here; the guide says no more than "five years".
  private static let ageSecondsMax: UInt64 = 5 * 365 * 86_400

  public init(attribute: [UInt8], atMs: UInt64) {
    self.attribute = attribute
    let seconds = atMs / 1_000
    latest = Number(Int(clamping: seconds))
    earliest = Number(Int(clamping: seconds) - Int(Self.ageSecondsMax))
  }

  /// The whole seconds that count as expired.
  static func seconds(atMs: UInt64) -> Range<UInt64> {
    let now = atMs / 1_000
    return now - min(now, ageSecondsMax)..<now + 1
  }

  public func hasExpired(_ item: EncodedItem) throws(MalformedBytes) -> Bool {
    guard case .number(let time)? = try item.value(named: attribute) else { return false }
    return time <= latest && time >= earliest
  }
}
