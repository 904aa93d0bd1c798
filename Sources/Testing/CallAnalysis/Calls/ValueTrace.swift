internal import Items

/// What the detectors keep of an attribute's value. Reports show none of it.
struct ValueTrace: Hashable, Sendable {
  /// What a value could mean in a lease.
  enum Form {
    /// Null, false, or an empty string.
    case blank
    /// True, or a few letters such as a state.
    case word
    /// Any other string that is no time.
    case text
    case other

    private static let wordBytesMax = 10

    fileprivate init(_ value: AttributeValue, isTime: Bool) {
      switch value {
      case .null, .bool(false), .string([]): self = .blank
      case .bool(true), .string([UInt8(ascii: "1")]): self = .word
      case .string(let text) where !isTime:
        let isWord = text.count <= Self.wordBytesMax && text.allSatisfy { Character(Unicode.Scalar($0)).isLetter }
        self = isWord ? .word : .text
      default: self = .other
      }
    }
  }

  let digest: Int
  let form: Form
  /// Digests of the list elements, set members and map keys in it, at any depth. Nil unless it is a small collection.
  private(set) var members: [Int]?
  /// The latest reading of a clock that it may hold. Only ``MovingTimes`` can tell.
  let clockSeconds: Double?
  /// The attribute was seen to move with the clock, and in no other way.
  private(set) var isTime = false
  private let isNumber: Bool
  private var content: ValueParts.Content
  let contentWithoutClocks: ValueParts.Content

  init(_ value: AttributeValue) {
    let parts = ValueParts(value)
    digest = value.hashValue
    clockSeconds = parts.clocks.max()
    form = Form(value, isTime: clockSeconds != nil)
    content = parts.content
    contentWithoutClocks = parts.contentWithoutClocks
    isNumber = if case .number = value { true } else { false }
    if parts.isCollection, parts.members.count <= ApplicationLimits.membersPerValueMax { members = parts.members }
  }

  /// It could name an owner.
  var isName: Bool { form == .word || form == .text }
  /// Nil for a time too: a clock is no counter.
  var number: Number? { isNumber ? total : nil }
  /// The sum of the numbers in it.
  var total: Number? { content.total }
  /// The digest without UUIDs and moving times, which a retry may make anew.
  var stableDigest: Int { content.digest }

  static func all(in item: AttributeMap) -> [String: ValueTrace] {
    Dictionary(item.elements.map { (String(decoding: $0.name, as: UTF8.self), ValueTrace($0.value)) }) { $1 }
  }

  mutating func leaveOutClocks(isTime: Bool) {
    content = contentWithoutClocks
    self.isTime = isTime && clockSeconds != nil
  }

  /// A value is the same whether it was read or written.
  static func == (left: Self, right: Self) -> Bool { left.digest == right.digest }
  func hash(into hasher: inout Hasher) { hasher.combine(digest) }

  /// How this value can be built on another. A missing value counts as zero, or as empty.
  func step(from old: ValueTrace?) -> ValueStep? {
    guard !isTime else { return nil }
    // Text without a separator is a list of one entry.
    let base = old.map { $0.members ?? [$0.digest] } ?? []
    if let members, members.count != base.count {
      if members.count > base.count { return Self.holds(members, base) ? .growth : nil }
      // An empty collection builds on nothing.
      return !members.isEmpty && Self.holds(base, members) ? .removal : nil
    }
    if let members, Self.slides(members, from: base) || Self.slides(base, from: members) { return .growth }
    guard let total, let start = old == nil ? .zero : old?.total else { return nil }
    return (try? total - start).flatMap { $0.isZero ? nil : .sum($0) }
  }

  /// Whether it has the members that another value added to a base, and lacks those removed. Nil if there are none.
  func keepsChange(from base: ValueTrace?, to other: ValueTrace?) -> Bool? {
    let changed = Set(other?.members ?? []).symmetricDifference(base?.members ?? [])
    return changed.isEmpty ? nil : changed.intersection(other?.members ?? []) == changed.intersection(members ?? [])
  }

  /// A list of the latest entries drops one at one end for each that it gets at the other.
  private static func slides(_ new: [Int], from old: [Int]) -> Bool {
    new.count >= 3 && new.dropLast() == old.dropFirst() && Set(old + new).count > new.count
  }

  private static func holds(_ larger: [Int], _ smaller: [Int]) -> Bool {
    larger.starts(with: smaller) || smaller.suffix(1).allSatisfy(larger.contains) && Set(larger).isSuperset(of: smaller)
  }
}

enum ValueStep: Hashable {
  case sum(Number)
  /// A collection gets more members, and drops at most its oldest.
  case growth
  /// A collection loses some members and gets none.
  case removal

  var amount: Number? { if case .sum(let number) = self { number } else { nil } }
  var isDownward: Bool { amount?.isNegative ?? (self == .removal) }
}
