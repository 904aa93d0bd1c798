internal import Items

/// What the detectors keep of an attribute's value. Reports show none of it.
struct ValueTrace: Hashable, Sendable {
  let digest: Int
  /// Nil for a time too: a clock is no counter.
  private(set) var number: Number?
  /// Digests of the elements of a small list or set, or of the names in a small map.
  private(set) var members: [Int]?
  /// It looks like a date, or like the seconds since 1970 or a finer unit.
  private(set) var isTime = false
  /// The digest without times and UUIDs, which a retry may make anew. Nil for a value that was only read.
  let stableDigest: Int?

  init(_ value: AttributeValue, isRead: Bool = false) {
    (digest, isTime) = (value.hashValue, Self.isTime(value))
    stableDigest = isRead ? nil : Self.stableDigest(value)
    switch value {
    case .number(let found): number = isTime ? nil : found
    case .list(let elements): members = Self.digests(elements)
    case .stringSet(let elements), .binarySet(let elements): members = Self.digests(elements)
    case .numberSet(let elements): members = Self.digests(elements)
    case .map(let map): members = Self.digests(map.elements.map(\.name))
    case .string, .binary, .bool, .null: break
    }
  }

  static func all(in item: AttributeMap, isRead: Bool) -> [String: ValueTrace] {
    let traces = item.elements.map { (String(decoding: $0.name, as: UTF8.self), ValueTrace($0.value, isRead: isRead)) }
    return Dictionary(traces) { $1 }
  }

  /// A value is the same whether it was read or written.
  static func == (left: Self, right: Self) -> Bool { left.digest == right.digest }
  func hash(into hasher: inout Hasher) { hasher.combine(digest) }

  /// How this value can be built on another. A missing value counts as zero, or as empty.
  func step(from old: ValueTrace?) -> ValueStep? {
    if let number, let base = old == nil ? .zero : old?.number {
      return (try? number - base).flatMap { $0.isZero ? nil : .sum($0) }
    }
    guard let members, let base = old == nil ? [] : old?.members, members.count > base.count else { return nil }
    return members.starts(with: base) || Set(members).isSuperset(of: base) ? .growth : nil
  }

  private static func digests(_ elements: [some Hashable]) -> [Int]? {
    elements.count <= ApplicationLimits.membersPerValueMax ? elements.map(\.hashValue) : nil
  }

  private static func stableDigest(_ value: AttributeValue) -> Int {
    switch value {
    case _ where isTime(value): 0
    case .string(let text): text.split { "#|_/".utf8.contains($0) }.filter { !isMadeAnew(Array($0)) }.hashValue
    case .list(let elements): elements.map(stableDigest).hashValue
    case .map(let map): map.elements.map { digestOf($0.name, stableDigest($0.value)) }.hashValue
    default: value.hashValue
    }
  }

  /// Whether a part of a key such as `ORDER#1798668000000` is a time or a UUID.
  private static func isMadeAnew(_ part: [UInt8]) -> Bool {
    let isEpoch = [10, 13, 16, 19].contains(part.count) && part[0] == UInt8(ascii: "1") && part[1] >= UInt8(ascii: "5")
    return isEpoch && UInt64(String(decoding: part, as: UTF8.self)) != nil || isTime(.string(part))
      || begins(part, like: "xxxxxxxx-xxxx-xxxx-xxxx-")
      || part.count == 32 && begins(part, like: String(repeating: "x", count: 32))
  }

  private static func isTime(_ value: AttributeValue) -> Bool {
    switch value {
    case .number(let number): number > Number(1_500_000_000)
    case .string(let text): begins(text, like: "20xx-xx-xx") || begins(text, like: "1xxxxxxxxx.")
    default: false
    }
  }

  /// An `x` stands for a hexadecimal digit.
  private static func begins(_ text: [UInt8], like pattern: String) -> Bool {
    text.starts(with: pattern.utf8) { $1 == UInt8(ascii: "x") ? Character(Unicode.Scalar($0)).isHexDigit : $0 == $1 }
  }
}

enum ValueStep: Hashable {
  case sum(Number)
  /// A collection keeps its members and gets more.
  case growth

  var isDownward: Bool { if case .sum(let number) = self { number.isNegative } else { false } }
}
