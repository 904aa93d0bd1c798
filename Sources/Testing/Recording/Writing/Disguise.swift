internal import Expressions
internal import Items
internal import TableKit

/// The only way from recorded names and values to the file. A template keeps a value's type and size.
final class Disguise {
  /// Only the rows that a filter drops have this attribute.
  static let absent = "zz"
  /// Stands for what a projection hides, and takes changes that would let an item grow.
  static let spare = "zy"

  /// Those that it has let through.
  private(set) var keptPrefixes: Set<String> = []
  private let keepsPrefixes: Bool
  private let kept: Set<AttributeName>
  private var aliases: [AttributeName: String] = [:]
  /// For names of one letter, and for the others.
  private var aliasCounts: [Bool: Int] = [:]
  private var taken: Set<AttributeName>

  init(keeping names: [AttributeName], keepsPrefixes: Bool) {
    self.keepsPrefixes = keepsPrefixes
    kept = Set(names)
    taken = kept
  }

  /// What a partition key may keep of its value, such as `USER#`.
  func prefix(ofKey value: AttributeValue?) -> String {
    let prefix = keepsPrefixes ? Entities.prefix(of: value) : ""
    if !prefix.isEmpty { keptPrefixes.insert(prefix) }
    return prefix
  }

  /// An alias is as long as the name, while there are enough such aliases.
  func name(_ name: AttributeName, isNested: Bool = false) -> String {
    if !isNested, kept.contains(name) { return name.decoded }
    while aliases[name] == nil {
      let number = aliasCounts[name.count == 1] ?? 0
      let digits = name.count == 1 && number < 26 ? "" : "\(number / 26)"
      let alias = (String(10 + number % 26, radix: 36) + digits).filled(to: name.count, with: "_")
      aliasCounts[name.count == 1] = number + 1
      if taken.insert(Array(alias.utf8)).inserted { aliases[name] = alias }
    }
    return aliases[name, default: ""]
  }

  /// - Parameters:
  ///   - isSteady: whether the template always gives the same value.
  ///   - paths: what requests name within the value. It stays in place.
  func value(_ value: AttributeValue, isSteady: Bool, paths: [ArraySlice<DocumentPath.Component>] = []) -> JSONValue {
    func typed(_ content: JSONValue) -> JSONValue { JSONValue(pairs: [("\(value.typeName)", content)]) }
    func set(_ type: KeyType, _ lengths: [Int]) -> JSONValue {
      let digits = KeyTemplate.digits(below: lengths.count)
      let text = (KeyTemplate(type == .number ? "1" : "") + .number("number", digits))
        .text(type, length: (lengths.sum { $0 } + lengths.count / 2) / lengths.count)
      return typed(.array([.members(["repeat": .integer(lengths.count), "each": .text(text)])]))
    }
    switch value {
    case .string(let bytes): return Self.letters(bytes.count, isSteady: isSteady)
    case .number:
      return typed(.text(isSteady ? "".filled(to: value.length, with: "1") : "{digits:\(max(value.length, 2))}"))
    case .binary(let bytes):
      let isFixed = isSteady || bytes.isEmpty
      return typed(isFixed ? Self.letters((bytes.count + 2) / 3 * 4, isSteady: true) : .text("{bytes:\(bytes.count)}"))
    case .bool, .null: return typed(.bool(true))
    case .stringSet(let all): return set(.string, all.map(\.count))
    case .binarySet(let all): return set(.binary, all.map(\.count))
    case .numberSet(let all): return set(.number, all.map { AttributeValue.number($0).length })
    case .list(let all): return typed(.array(elements(all, isSteady: isSteady, paths: paths)))
    case .map(let map):
      return typed(entries(map, isNested: true, paths: paths) { self.value($0.value, isSteady: isSteady, paths: $1) })
    }
  }

  func entries(
    _ map: AttributeMap, isNested: Bool, paths: [ArraySlice<DocumentPath.Component>],
    _ template: (AttributeMap.Element, [ArraySlice<DocumentPath.Component>]) -> JSONValue
  ) -> JSONValue {
    var pairs: [(String, JSONValue)] = []
    var restBytes = 0
    for entry in map.elements {
      let inner = paths.filter { $0.first == .name(entry.name) }.map { $0.dropFirst() }
      if pairs.count < RecordingLimits.mapEntriesMax || !inner.isEmpty || kept.contains(entry.name) {
        pairs.append((name(entry.name, isNested: isNested), template(entry, inner)))
      } else {
        restBytes += entry.name.count + entry.value.sizeBytes + (isNested ? 1 : 0)
      }
    }
    return JSONValue(pairs: pairs + (restBytes > 0 ? [("zx", Self.letters(restBytes - 2, isSteady: true))] : []))
  }

  private func elements(_ all: [AttributeValue], isSteady: Bool, paths: [ArraySlice<DocumentPath.Component>])
    -> [JSONValue]
  {
    let named = all.indices.filter { place in paths.contains { $0.first == .index(place) } }
    var start = 0
    return (named + [all.count]).flatMap { end in
      defer { start = end + 1 }
      let others = Representatives.of(Array(all[start..<end]), size: \.sizeBytes).map {
        value($0.value, isSteady: isSteady).repeated($0.count)
      }
      let inner = paths.filter { $0.first == .index(end) }.map { $0.dropFirst() }
      return others + (end < all.count ? [value(all[end], isSteady: isSteady, paths: inner)] : [])
    }
  }

  static func letters(_ count: Int, isSteady: Bool = false) -> JSONValue {
    .text(count > 0 ? "{\(isSteady ? "filler" : "letters"):\(count)}" : "")
  }
}

extension JSONValue {
  func repeated(_ count: Int, varying name: String? = nil) -> JSONValue {
    guard count > 1 else { return self }
    return JSONValue(fields: ["repeat": .integer(count), "vary": name.map { .array([.text($0)]) }, "each": self])
  }
}

extension AttributeValue {
  /// Bytes, or digits. A number leaves room for sums.
  var length: Int {
    if case .number(let number) = self { min(max(number.significantDigits, 1), 30) } else { sizeBytes }
  }
}

extension String {
  func filled(to length: Int, with filler: Character) -> String {
    self + String(repeating: filler, count: Swift.max(length - count, 0))
  }
}
