import Bytes
import Ciphers
import Environment
import Items
import Settings

/// The keys that all coordinators derive from their common key ring.
struct AccessSeals: Sendable {
  let records: AES256GCM
  let tokens: AES256GCM
  let vouchers: AES256GCM
  let enrolmentSecret: String

  /// - Parameter key: returns 32 bytes for a purpose.
  init(key: (String) -> [UInt8]) {
    records = AES256GCM(key: key("users"))
    tokens = AES256GCM(key: key("session tokens"))
    vouchers = AES256GCM(key: key("forwarded requests"))
    enrolmentSecret = key(AuthenticationSettings.enrolmentAccessKey).base64
  }
}

/// A value that leaves the process only sealed: `format (u8: 1) | fields`.
protocol SealedValue {
  init(from reader: inout ByteReader) throws
  func encode(into writer: inout ByteWriter)
}

extension SealedValue {
  private static var format: UInt8 { 1 }

  func sealed(by cipher: AES256GCM, context: String) -> [UInt8] {
    var writer: ByteWriter = ByteWriter()
    writer.u8(Self.format)
    encode(into: &writer)
    return cipher.sealed(writer.bytes, context: Array(context.utf8))
  }

  static func opened(_ bytes: [UInt8], by cipher: AES256GCM, context: String) -> Self? {
    guard let plain: [UInt8] = cipher.opened(bytes, context: Array(context.utf8)) else { return nil }
    var reader: ByteReader = ByteReader(plain)
    return (try? reader.u8()) == format ? try? Self(from: &reader) : nil
  }

  static func opened(base64 text: String, by cipher: AES256GCM, context: String) -> Self? {
    guard text.utf8.count <= AccessLimits.tokenBytesMax, let bytes = try? Base64.decode(Array(text.utf8)) else {
      return nil
    }
    return opened(bytes, by: cipher, context: context)
  }
}

extension [UInt8] {
  var base64: String { String(decoding: Base64.encode(self), as: UTF8.self) }
}

extension ByteWriter {
  mutating func texts(_ texts: [String: String]) {
    count(texts.count)
    for (name, text) in texts {
      string(name)
      string(text)
    }
  }
}

extension ByteReader {
  mutating func texts() throws -> [String: String] {
    var texts: [String: String] = [:]
    for _ in 0..<(try count()) {
      let name: String = try string()
      texts[name] = try string()
    }
    return texts
  }
}
