internal import CCipher
public import Environment
internal import Synchronization

/// AES-256-GCM (NIST SP 800-38D) by BoringSSL, with the processor's instructions.
///
/// Nonces count up from a random 96-bit number that each instance draws. They depend on nothing that is stored, so a crash or
/// a copied folder cannot bring one back. With r instances of a key and n seals in all, the chance that any nonce repeats
/// is below r × n / 2⁹⁶. So keep an instance instead of making one for each seal.
public final class AES256GCM: Cipher, @unchecked Sendable {
  public static let keyBytes: Int = 32

  /// Never changed after its creation.
  private let state: OpaquePointer
  private let noncePrefix: UInt32
  private let nonceCounter: Atomic<UInt64>

  public convenience init(key: [UInt8]) {
    var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
    self.init(key: key, random: &random)
  }

  /// For simulations and tests, whose nonces follow from a seed.
  public init(key: [UInt8], random: inout some RandomNumberGenerator) {
    state = Self.expand(key)
    noncePrefix = UInt32(truncatingIfNeeded: random.next())
    nonceCounter = Atomic<UInt64>(random.next())
  }

  deinit { gantry_gcm_free(state) }

  public func seal(
    _ bytes: UnsafeRawBufferPointer, to target: UnsafeMutableRawPointer, seal: UnsafeMutableRawPointer,
    context: UnsafeRawBufferPointer
  ) {
    let count: UInt64 = nonceCounter.wrappingAdd(1, ordering: .relaxed).oldValue
    seal.storeBytes(of: noncePrefix.bigEndian, as: UInt32.self)
    seal.storeBytes(of: count.bigEndian, toByteOffset: 4, as: UInt64.self)
    guard gantry_gcm_seal(state, bytes.baseAddress, target, bytes.count, seal, context.baseAddress, context.count)
    else { fatalError("BoringSSL refused to encrypt.") }
  }

  public func open(
    _ bytes: UnsafeMutableRawBufferPointer, seal: UnsafeRawPointer, context: UnsafeRawBufferPointer
  ) -> Bool {
    gantry_gcm_open(state, bytes.baseAddress, bytes.count, seal, context.baseAddress, context.count)
  }

  private static func expand(_ key: [UInt8]) -> OpaquePointer {
    guard key.count == keyBytes else { fatalError("An AES-256 key has 32 bytes.") }
    guard let state = gantry_gcm_new(key) else { fatalError("BoringSSL has no memory for a key.") }
    return state
  }
}
