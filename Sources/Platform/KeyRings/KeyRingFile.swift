internal import Bytes
internal import Ciphers
internal import Environment
internal import OS

/// A key ring on disk. Integers are big-endian.
///
/// | offset | bytes | field |
/// | ---: | ---: | --- |
/// | 0 | 8 | `GNTRYKEY` |
/// | 8 | 2 | format, 1 |
/// | 10 | 8 | fingerprint of the master key |
/// | 18 | 60 | the root key, sealed under the master key with the bytes before it as context |
/// | last | 4 | CRC-32C of all before it, which tells damage from a wrong master key |
struct KeyRingFile {
  private static let magic: [UInt8] = Array("GNTRYKEY".utf8)
  private static let format: [UInt8] = [0, 1]
  private static let headerBytes: Int = 18

  private let path: String
  /// Without the checksum.
  private let bytes: [UInt8]

  init(_ path: String) throws(KeyRingError) {
    let stored: [UInt8]
    do { stored = try InputFile(path).read(bytesMax: 4_096) } catch { throw KeyRingError(error.description) }
    try self.init(stored, path: path)
  }

  init(_ stored: [UInt8], path: String) throws(KeyRingError) {
    self.path = path
    bytes = Array(stored.dropLast(4))
    guard bytes.count >= Self.headerBytes, bytes.starts(with: Self.magic), Self.withChecksum(bytes) == stored else {
      throw damage
    }
    guard bytes.starts(with: Self.magic + Self.format) else {
      throw KeyRingError("the key ring \(path) has a newer format: use the release that wrote it")
    }
  }

  var fingerprint: [UInt8] { Array(bytes[10..<Self.headerBytes]) }

  func root(_ master: MasterKeys) throws(KeyRingError) -> [UInt8] {
    guard let key = master.keys.first(where: { $0.fingerprint == fingerprint }) else {
      throw KeyRingError(
        "wrong master key: \(path) needs the key with the fingerprint \(fingerprint.hexadecimal), but "
          + "\(master.source) gives \(master.fingerprints[0]). Add the needed key as a further line; the data is intact"
      )
    }
    let header: [UInt8] = Array(bytes[..<Self.headerBytes])
    guard let root = key.cipher.opened(Array(bytes[Self.headerBytes...]), context: header) else { throw damage }
    return root
  }

  static func encode(_ root: [UInt8], under master: MasterKeys) -> [UInt8] {
    let header: [UInt8] = magic + format + master.keys[0].fingerprint
    return withChecksum(header + master.keys[0].cipher.sealed(root, context: header))
  }

  private var damage: KeyRingError {
    KeyRingError("the key ring \(path) is damaged: put a copy back, or replace the node")
  }

  private static func withChecksum(_ bytes: [UInt8]) -> [UInt8] {
    var writer: ByteWriter = ByteWriter()
    writer.raw(bytes)
    writer.u32(CRC32C.checksum(bytes))
    return writer.bytes
  }
}
