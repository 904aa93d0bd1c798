internal import Digests

/// The key of one day, region and service. It is made by four HMACs, and used as long as the day lasts.
package struct SigningKey: Sendable {
  /// `20150830/us-east-1/dynamodb/aws4_request`.
  let scope: [UInt8]
  let keyed: HMAC256

  /// - Parameter day: eight digits.
  init(secretKey: String, day: ArraySlice<UInt8>, region: String, service: String) {
    keyed = HMAC256(key: Self.bytes(secretKey: secretKey, day: Array(day), region: region, service: service))
    scope = day + Array("/\(region)/\(service)/aws4_request".utf8)
  }

  package static func bytes(secretKey: String, day: [UInt8], region: String, service: String) -> [UInt8] {
    var key = mac(day, key: Array("AWS4\(secretKey)".utf8))
    for part in [region, service, "aws4_request"] { key = mac(Array(part.utf8), key: key) }
    return key
  }

  /// 64 hexadecimal digits.
  func signature(of text: [UInt8]) -> [UInt8] {
    Hexadecimal.digits(keyed.code(of: text))
  }

  private static func mac(_ text: [UInt8], key: [UInt8]) -> [UInt8] {
    HMAC256(key: key).code(of: text)
  }
}

/// Lower-case hexadecimal digits of bytes.
enum Hexadecimal {
  static func digits(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    var digits: [UInt8] = []
    digits.reserveCapacity(64)
    for byte in bytes {
      digits.append(digit(byte >> 4))
      digits.append(digit(byte & 15))
    }
    return digits
  }

  static func digits(of digest: SIMD32<UInt8>) -> SIMD64<UInt8> {
    var digits: SIMD64<UInt8> = .zero
    withUnsafeMutableBytes(of: &digits) { target in
      withUnsafeBytes(of: digest) { source in
        for place in 0..<32 {
          target[2 * place] = digit(source[place] >> 4)
          target[2 * place + 1] = digit(source[place] & 15)
        }
      }
    }
    return digits
  }

  private static func digit(_ value: UInt8) -> UInt8 {
    value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") + value - 10
  }
}
