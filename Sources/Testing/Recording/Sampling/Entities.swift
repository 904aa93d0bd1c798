internal import Expressions
internal import Items
internal import TableKit

/// The kinds of items in one table, and the names of attributes that belong to their design rather than their data.
struct Entities: Sendable {
  private struct Kind {
    var items = 0
    var names: [AttributeName: Evidence] = [:]
  }

  private struct Evidence {
    var items = 0
    var partitions = Set<Int>()
    var wasAddedLater = false
  }

  private static let partitionsMin = 3
  private static let separators = Array("#:|/_-".utf8)

  private var numbers: [[[UInt8]]: Int] = [:]
  private var kinds: [Int: Kind] = [:]

  /// Equal for keys with the same prefixes, as in `USER#…`, or the same word in capitals as their sort key.
  mutating func number(of item: AttributeMap, in source: TableDesign.Source) -> Int {
    let prefixes = source.keys.map { key -> [UInt8] in
      guard case .string(let text)? = item[key.name] else { return [] }
      let word = text.prefix(while: Self.isLetter)
      let isLabel = source.sort.contains(key) && word.allSatisfy { $0 <= UInt8(ascii: "Z") }
      return (word.count < text.count ? Self.separators.contains(text[word.count]) : isLabel) ? Array(word) : []
    }
    if numbers[prefixes] == nil, numbers.count < RecordingLimits.entitiesMax { numbers[prefixes] = numbers.count + 1 }
    return numbers[prefixes] ?? 0
  }

  /// A text's first word with its separator, as in `USER#` or `ORDER-`. Empty if it has none, or if it may be a name: before any
  /// other separator than `#`, only capitals count.
  static func prefix(of value: AttributeValue?) -> String {
    guard case .string(let text)? = value else { return "" }
    let count = text.prefix(while: isLetter).count
    guard count > 0, count < text.count, separators.contains(text[count]) else { return "" }
    guard text[count] == UInt8(ascii: "#") || text[..<count].allSatisfy({ $0 <= UInt8(ascii: "Z") }) else { return "" }
    return String(decoding: text[...count], as: UTF8.self)
  }

  mutating func see(_ item: AttributeMap, replacing old: AttributeMap?, in table: TableDesign) {
    let number = number(of: item, in: table.primary)
    var kind = kinds.removeValue(forKey: number) ?? Kind()
    kind.items += 1
    for name in item.elements.map(\.name) where Self.isIdentifier(name) {
      guard kind.names[name] != nil || kind.names.count < RecordingLimits.namesPerEntityMax else { continue }
      var evidence = kind.names[name] ?? Evidence()
      evidence.items += 1
      if evidence.partitions.count < Self.partitionsMin {
        evidence.partitions.insert(item[table.primary.partition[0].name].hashValue)
      }
      if let old, old[name] == nil { evidence.wasAddedLater = true }
      kind.names[name] = evidence
    }
    kinds[number] = kind
  }

  /// Those that nearly all items of a kind have had from their start.
  var commonNames: [AttributeName] {
    kinds.values.flatMap { kind in
      kind.names.filter {
        !$1.wasAddedLater && $1.partitions.count == Self.partitionsMin && $1.items * 10 >= kind.items * 9
      }.keys
    }
  }

  private static func isIdentifier(_ name: AttributeName) -> Bool {
    name.count <= 32 && name.allSatisfy { isLetter($0) || $0 == UInt8(ascii: "_") }
  }

  private static func isLetter(_ byte: UInt8) -> Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20) }
}
