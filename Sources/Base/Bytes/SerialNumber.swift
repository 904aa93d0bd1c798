/// An identifier that the cluster counts up itself.
///
/// No client chooses it, so sets and dictionaries hash it with one multiplication instead of SipHash.
public protocol SerialNumber: Hashable {
  var rawValue: UInt32 { get }
}

extension SerialNumber {
  /// The requirement of `Hashable` that sets and dictionaries call.
  @inlinable public func _rawHashValue(seed: Int) -> Int {
    let mixed: UInt64 = (UInt64(rawValue) &+ UInt64(truncatingIfNeeded: seed)) &* 0x9E37_79B9_7F4A_7C15
    return Int(truncatingIfNeeded: mixed &>> 32)
  }
}
