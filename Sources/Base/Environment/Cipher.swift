/// Authenticated encryption under one key. The cipher chooses the nonces. Every thread may use it.
///
/// Encrypted bytes keep their length. Nonce and tag together are their *seal*, of ``SealLayout/bytes``. The *context* is
/// authenticated but not stored: bytes open only in the context in which they were sealed.
public protocol Cipher: AnyObject, Sendable {
  /// Encrypts `bytes` to `target`, which is the same memory or does not overlap it, and writes the seal.
  func seal(
    _ bytes: UnsafeRawBufferPointer, to target: UnsafeMutableRawPointer, seal: UnsafeMutableRawPointer,
    context: UnsafeRawBufferPointer)
  /// Decrypts in place. If key, bytes, seal or context differ, the bytes become zero and the result is false.
  func open(_ bytes: UnsafeMutableRawBufferPointer, seal: UnsafeRawPointer, context: UnsafeRawBufferPointer) -> Bool
}

/// A seal is a nonce of 12 bytes and a tag of 16.
public enum SealLayout {
  @inlinable public static var bytes: Int { 28 }
}

/// Where sealed bytes lie on a node's disk. As a context it is four big-endian integers of 8 bytes.
public struct SealPlace {
  /// The raw values are part of the stored format.
  public enum Kind: UInt64 {
    case sector = 1
    case page = 2
    case storeLog = 3
    case block = 4
    case sortedPart = 6
  }

  fileprivate let words: (UInt64, UInt64, UInt64, UInt64)

  /// - Parameters:
  ///   - owner: the identity of the journal or store.
  ///   - part: which of its files, or which version.
  public init(_ kind: Kind, owner: UInt64, part: UInt64 = 0, position: UInt64 = 0) {
    words = (kind.rawValue.bigEndian, owner.bigEndian, part.bigEndian, position.bigEndian)
  }
}

extension Cipher {
  /// Writes the encrypted bytes and then their seal to `target`.
  public func seal(_ bytes: UnsafeRawBufferPointer, to target: UnsafeMutableRawPointer, at place: SealPlace) {
    withUnsafeBytes(of: place.words) { seal(bytes, to: target, seal: target + bytes.count, context: $0) }
  }

  /// Encrypts in place. The end of `unit` is room for the seal.
  public func seal(_ unit: UnsafeMutableRawBufferPointer, at place: SealPlace) {
    seal(UnsafeRawBufferPointer(rebasing: unit[..<(unit.count - SealLayout.bytes)]), to: unit.baseAddress!, at: place)
  }

  /// Decrypts in place. `unit` ends with the seal.
  public func open(_ unit: UnsafeMutableRawBufferPointer, at place: SealPlace) -> Bool {
    withUnsafeBytes(of: place.words) { open(unit, context: $0) }
  }

  /// The encrypted bytes, followed by their seal.
  public func sealed(_ bytes: [UInt8], context: [UInt8]) -> [UInt8] {
    var unit: [UInt8] = bytes + [UInt8](repeating: 0, count: SealLayout.bytes)
    unit.withUnsafeMutableBytes { (raw: UnsafeMutableRawBufferPointer) in
      let start: UnsafeMutableRawPointer = raw.baseAddress!
      let plain: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: start, count: bytes.count)
      context.withUnsafeBytes { seal(plain, to: start, seal: start + bytes.count, context: $0) }
    }
    return unit
  }

  /// The reverse of ``sealed(_:context:)``. Nil if key, bytes or context differ.
  public func opened(_ sealed: [UInt8], context: [UInt8]) -> [UInt8]? {
    var unit: [UInt8] = sealed
    let isIntact: Bool = unit.withUnsafeMutableBytes { (raw: UnsafeMutableRawBufferPointer) -> Bool in
      context.withUnsafeBytes { open(raw, context: $0) }
    }
    guard isIntact else { return nil }
    unit.removeLast(SealLayout.bytes)
    return unit
  }

  private func open(_ unit: UnsafeMutableRawBufferPointer, context: UnsafeRawBufferPointer) -> Bool {
    let count: Int = unit.count - SealLayout.bytes
    guard count >= 0, let start = unit.baseAddress else { return false }
    return open(UnsafeMutableRawBufferPointer(start: start, count: count), seal: start + count, context: context)
  }
}
