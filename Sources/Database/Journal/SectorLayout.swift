internal import Environment

/// How the sectors of one journal hold their payload: as it is, or encrypted and followed by its seal.
struct SectorLayout {
  let salt: UInt64
  let cipher: (any Cipher)?

  var payloadBytes: Int { Format.sectorBytes - Format.tagBytes - (cipher == nil ? 0 : SealLayout.bytes) }
  var version: UInt16 { cipher == nil ? Format.version : Format.encryptedVersion }
  /// Sectors of one version never pass for those of the other, even if the segment's header is damaged.
  var checksumSalt: UInt64 { cipher == nil ? salt : ~salt }

  /// Sectors that `payload` bytes take.
  func sectors(payload: Int) -> Int { max(1, (payload + payloadBytes - 1) / payloadBytes) }

  /// Most payload bytes of one batch in a segment of that many sectors.
  func batchBytesMax(sectors: Int) -> Int { (sectors - 1) * payloadBytes - Format.copyReserveBytes }

  func header(sequence: UInt32, bytes: Int) -> SegmentHeader {
    SegmentHeader(sequence: sequence, salt: salt, bytes: UInt64(bytes), version: version)
  }

  /// Encrypts the payload of a sector whose tag is filled in. `number` is its place in the file.
  func encrypt(_ sector: UnsafeMutableRawPointer, number: Int) {
    guard let cipher else { return }
    let start: UnsafeMutableRawPointer = sector + Format.tagBytes
    let plain: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: start, count: payloadBytes)
    withUnsafeBytes(of: context(sector, number)) {
      cipher.seal(plain, to: start, seal: start + plain.count, context: $0)
    }
  }

  /// The payloads of `count` sectors of `content` from sector `first` on, joined. Nil if a seal is wrong.
  ///
  /// - Parameter number: the place of the first of them in its file.
  func join(_ content: [UInt8], first: Int, count: Int, number: Int) -> [UInt8]? {
    var payload: [UInt8] = []
    payload.reserveCapacity(count * payloadBytes)
    for index: Int in 0..<count {
      let offset: Int = (first + index) * Format.sectorBytes
      let start: Int = offset + Format.tagBytes
      payload.append(contentsOf: content[start..<start + payloadBytes])
      let isIntact: Bool = content.withUnsafeBytes { (raw: UnsafeRawBufferPointer) -> Bool in
        decryptEnd(of: &payload, from: raw.baseAddress! + offset, number: number + index)
      }
      guard isIntact else { return nil }
    }
    return payload
  }

  private func decryptEnd(of payload: inout [UInt8], from sector: UnsafeRawPointer, number: Int) -> Bool {
    guard let cipher else { return true }
    let seal: UnsafeRawPointer = sector + (Format.sectorBytes - SealLayout.bytes)
    return payload.withUnsafeMutableBytes { (raw: UnsafeMutableRawBufferPointer) -> Bool in
      let end: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(
        rebasing: raw[(raw.count - payloadBytes)...])
      return withUnsafeBytes(of: context(sector, number)) { cipher.open(end, seal: seal, context: $0) }
    }
  }

  /// The kind, the salt, and the sector's tag with its number in place of the checksum.
  private func context(
    _ sector: UnsafeRawPointer, _ number: Int
  ) -> (UInt64, UInt64, UInt32, UInt32, UInt64, UInt64, UInt64) {
    (
      SealPlace.Kind.sector.rawValue.bigEndian, salt.bigEndian, UInt32(number).bigEndian,
      sector.loadUnaligned(fromByteOffset: 4, as: UInt32.self),
      sector.loadUnaligned(fromByteOffset: 8, as: UInt64.self),
      sector.loadUnaligned(fromByteOffset: 16, as: UInt64.self),
      sector.loadUnaligned(fromByteOffset: 24, as: UInt64.self)
    )
  }
}
