internal import Items

/// FHIR's primitive types, as its page "Data Types" defines them.
enum PrimitiveFormat: String {
  case boolean, integer, unsignedInt, positiveInt, decimal, date, dateTime, instant, time
  case string, markdown, code, id, uri, url, canonical, oid, uuid, base64Binary, xhtml

  private static let charactersMax = 1 << 20
  private static let decimalCharactersMax = 100
  private static let exponentDigitsMax = 3

  /// Nil for a valid value.
  func fault(in value: JSONValue) -> String? {
    switch value {
    case .bool where self == .boolean: return nil
    case .number(let text) where accepts(number: text): return nil
    case .string(let text):
      if text.isEmpty { return "A string cannot be empty. Leave the element out." }
      if text.contains(where: { $0 < 0x20 && !$0.isBlank }) {
        return "A string cannot hold control characters other than tab, line feed and carriage return."
      }
      if isTooLong(text) { return "A string has at most \(Self.charactersMax) characters. Use an attachment." }
      if accepts(string: text) { return nil }
    default: break
    }
    return "This is no valid \(rawValue). Use \(advice)."
  }

  private func isTooLong(_ text: [UInt8]) -> Bool {
    guard text.count > Self.charactersMax, self != .base64Binary, self != .xhtml else { return false }
    return text.count { !UTF8.isContinuation($0) } > Self.charactersMax
  }

  private func accepts(number text: [UInt8]) -> Bool {
    func isInteger(from least: Int32) -> Bool { Int32(text[...].decoded).map { $0 >= least } ?? false }
    switch self {
    case .integer: return isInteger(from: .min)
    case .unsignedInt: return isInteger(from: 0)
    case .positiveInt: return isInteger(from: 1)
    case .decimal:
      let exponent = text.drop { !$0.isLetter }
      return text.count <= Self.decimalCharactersMax && exponent.count(where: \.isDigit) <= Self.exponentDigitsMax
    default: return false
    }
  }

  private func accepts(string text: [UInt8]) -> Bool {
    switch self {
    case .boolean, .integer, .unsignedInt, .positiveInt, .decimal: false
    case .string, .markdown, .xhtml: true
    case .date: FHIRTime(text)?.hasTime == false
    case .dateTime: FHIRTime(text).map { !$0.hasTime || $0.hasSeconds && $0.hasZone } ?? false
    case .instant: FHIRTime(text).map { $0.hasSeconds && $0.hasZone } ?? false
    case .time: FHIRTime.isTimeOfDay(text)
    case .code: !text.indices.contains { text[$0].isBlank && ($0 == 0 || $0 == text.count - 1 || text[$0 - 1].isBlank) }
    case .id: ResourceKey.isID(text[...].decoded)
    // Clients often leave the query of a conditional request unescaped.
    case .uri, .url, .canonical: text.first { $0.isBlank || $0.is("?") }?.isBlank != true
    case .oid: Self.isOID(text)
    case .uuid: Self.isUUID(text)
    case .base64Binary: Self.isBase64(text)
    }
  }

  private static func isOID(_ text: [UInt8]) -> Bool {
    var rest = text[...]
    guard rest.skip("urn:oid:"), rest.takeNumber(digits: 1, in: 0...2) != nil, !rest.isEmpty else { return false }
    while rest.skip(".") {
      guard rest.skip("0") || !rest.take(while: \.isDigit).isEmpty else { return false }
    }
    return rest.isEmpty
  }

  private static func isUUID(_ text: [UInt8]) -> Bool {
    var rest = text[...]
    for (start, digits) in [("urn:uuid:", 8), ("-", 4), ("-", 4), ("-", 4), ("-", 12)] {
      guard rest.skip(start), rest.take(while: "0123456789abcdef".utf8.contains).count == digits else { return false }
    }
    return rest.isEmpty
  }

  private static func isBase64(_ text: [UInt8]) -> Bool {
    let padding = text.drop { $0.isAlphanumeric || $0.is("+") || $0.is("/") || $0.isBlank }.filter { !$0.isBlank }
    let length = text.count { !$0.isBlank }
    return length > 0 && length.isMultiple(of: 4) && "==".utf8.starts(with: padding)
  }

  private var advice: String {
    switch self {
    case .boolean: "true or false, without quotes"
    case .integer: "a whole JSON number from \(Int32.min) to \(Int32.max)"
    case .unsignedInt: "a whole JSON number from 0 to \(Int32.max)"
    case .positiveInt: "a whole JSON number from 1 to \(Int32.max)"
    case .decimal:
      "a JSON number of at most \(Self.decimalCharactersMax) characters and \(Self.exponentDigitsMax) digits of exponent"
    case .date: "YYYY, YYYY-MM or YYYY-MM-DD, with a day that exists"
    case .dateTime: "YYYY, YYYY-MM, YYYY-MM-DD or " + Self.instant.advice
    case .instant: "YYYY-MM-DDThh:mm:ss and a zone (Z or +hh:mm), with a day that exists"
    case .time: "hh:mm:ss, without a zone"
    case .string, .markdown, .xhtml: "a JSON string"
    case .code: "a string without leading, trailing or double spaces"
    case .id: "a string of 1 to 64 letters, digits, hyphens and dots"
    case .uri, .url, .canonical: "a string without spaces"
    case .oid: "urn:oid: and numbers with dots between them"
    case .uuid: "urn:uuid: and a UUID in lower case"
    case .base64Binary: "Base64 with padding"
    }
  }
}
