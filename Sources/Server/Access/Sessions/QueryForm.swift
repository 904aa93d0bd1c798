import Bytes
import NIOCore

/// The body of an STS call: `application/x-www-form-urlencoded`.
struct QueryForm {
  enum Action: String {
    case getCallerIdentity = "GetCallerIdentity"
    case assumeRole = "AssumeRole"
  }

  private static let bytesMax: Int = 16 << 10

  /// Empty if the body is too long, is malformed, or repeats a field.
  let fields: [String: String]

  init(_ body: ByteBuffer) {
    fields = body.readableBytes <= Self.bytesMax ? Self.parse(Array(buffer: body)) ?? [:] : [:]
  }

  var action: Action? { fields["Action"].flatMap { Action(rawValue: $0) } }

  /// The role and the session's name, for the audit.
  var subject: String? {
    fields["RoleArn"].map { String("\($0)/\(fields["RoleSessionName"] ?? "")".unicodeScalars.prefix(200)) }
  }

  private static func parse(_ bytes: [UInt8]) -> [String: String]? {
    var fields: [String: String] = [:]
    for field in bytes.split(separator: UInt8(ascii: "&")) {
      let first: ArraySlice<UInt8> = field.prefix { $0 != UInt8(ascii: "=") }
      guard let name = decoded(first), let value = decoded(field.dropFirst(first.count + 1)),
        fields.updateValue(value, forKey: name) == nil
      else { return nil }
    }
    return fields
  }

  private static func decoded(_ text: ArraySlice<UInt8>) -> String? {
    var (rest, bytes): (ArraySlice<UInt8>, [UInt8]) = (text, [])
    while let byte: UInt8 = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
        continue
      }
      guard let escaped = [UInt8](hexadecimal: rest.prefix(2))?.first else { return nil }
      bytes.append(escaped)
      rest = rest.dropFirst(2)
    }
    return String(validating: bytes, as: UTF8.self)
  }
}
