internal import Items

/// Why a text is no report.
public struct ReportError: Error, Equatable, Sendable, CustomStringConvertible {
  public var description: String

  init(_ description: String) { self.description = description }
}

/// A value within a report's JSON that knows where it stands, so that an error can say it: `seconds[3].total.p99Ms`.
///
/// `JSONDecoder` checks no ranges, and does not name the member whose number does not fit.
struct ReportMember: Decoder {
  /// The members that a report may lack, and what that means.
  private static let defaults: [String: JSONValue] = [
    "set": .null, "clientsMax": .null, "answeredWell": .null, "cost": .null, "interrupted": .bool(false),
    "unsent": .integer(0), "answerWithinMs": .decimal(LoadLimits.goodAnswerMs), "waiting": Backlog().json,
    "empty": .integer(0), "refused": .integer(0), "successLatency": .null, "part": .null,
    "histograms": .null,
  ]

  /// The sum of those of all parts of a load cannot overflow.
  private static let counts = 0...1 << 52

  let value: JSONValue?
  var place = ""
  let codingPath: [any CodingKey] = []
  let userInfo: [CodingUserInfoKey: Any] = [:]

  subscript(name: String) -> ReportMember {
    ReportMember(value: value?.member(name) ?? Self.defaults[name], place: place.isEmpty ? name : "\(place).\(name)")
  }

  func decodedUnlessNull<Value: Decodable>() throws(ReportError) -> Value? {
    value == .null ? nil : try decoded() as Value
  }

  func decoded<Value: Decodable>() throws(ReportError) -> Value {
    func expect(_ found: Any?, _ expected: String) throws(ReportError) -> Value {
      guard let found = found as? Value else { throw fault(expected) }
      return found
    }
    switch Value.self {
    case is String.Type: return try expect(value?.text, "a text")
    case is Bool.Type: return try expect(value?.bool, "true or false")
    case is Int.Type:
      return try expect(value?.integer.flatMap { Self.counts.contains($0) ? $0 : nil }, "a whole number, zero or above")
    case is UInt64.Type: return try expect(value.flatMap { UInt64($0.compact) }, "a whole number of 64 bits")
    case is Double.Type:
      guard let number = value?.double, number.isFinite else { throw fault("a number") }
      // The seconds of the warm-up lie before zero.
      return try expect(number >= 0 || place.hasSuffix(".atSeconds") ? number : nil, "a number, zero or above")
    case let list as any ReportList.Type:
      let elements = value?.elements?.enumerated().map { ReportMember(value: $1, place: "\(place)[\($0)]") }
      guard let elements else { throw fault("an array") }
      return try expect(list.init(decoding: elements), "an array")
    default:
      do { return try Value(from: self) } catch { throw error as? ReportError ?? fault("an object") }
    }
  }

  func container<Key>(keyedBy: Key.Type) -> KeyedDecodingContainer<Key> { .init(Members(object: self)) }
  func unkeyedContainer() -> any UnkeyedDecodingContainer { fatalError("the lists of a report are arrays") }
  func singleValueContainer() -> any SingleValueDecodingContainer { fatalError("decoded() lacks the type of \(place)") }

  /// `"'total.count' is missing; there should be …"`.
  private func fault(_ expected: String) -> ReportError {
    ReportError("'\(place)' \(value == nil ? "is missing" : "is something else"); there should be \(expected)")
  }

  private struct Members<Key: CodingKey>: KeyedDecodingContainerProtocol {
    let object: ReportMember
    let codingPath: [any CodingKey] = []
    let allKeys: [Key] = []

    /// Even an optional member must be there, unless it has a default.
    func contains(_ key: Key) -> Bool { true }
    func decodeNil(forKey key: Key) -> Bool { object[key.stringValue].value == .null }
    func decode<T: Decodable>(_: T.Type, forKey key: Key) throws -> T { try object[key.stringValue].decoded() }
    func superDecoder() -> any Decoder { object }
    func superDecoder(forKey key: Key) -> any Decoder { object[key.stringValue] }
    func nestedUnkeyedContainer(forKey: Key) -> any UnkeyedDecodingContainer { object.unkeyedContainer() }
    func nestedContainer<Nested>(keyedBy type: Nested.Type, forKey key: Key) -> KeyedDecodingContainer<Nested> {
      object[key.stringValue].container(keyedBy: type)
    }
  }
}

private protocol ReportList {
  init(decoding members: [ReportMember]) throws(ReportError)
}

extension Array: ReportList where Element: Decodable {
  fileprivate init(decoding members: [ReportMember]) throws(ReportError) {
    self = try members.map { (member) throws(ReportError) in try member.decoded() }
  }
}
