internal import Bytes
internal import Items

/// Answers the `contains` terms on strings and binaries in one evaluation of a condition.
///
/// A direct search is the quickest way for ordinary text, but can take milliseconds on repetitive text. So a condition with
/// many searches in long texts gets one pass over each text for all its needles.
struct TextSearches {
  /// Up to here the other terms are not looked at, and nothing is allocated.
  private static let unplannedBytesMax: Int = 1 << 20
  /// If all terms together search no more, they do it directly.
  private static let directBytesMax: Int = 4 << 20
  /// Bounds the memory of a pass. It is more than an item and the 2 MB of values that DynamoDB allows.
  private static let needleBytesMax: Int = 5 << 19

  private var directBytesLeft: Int = TextSearches.unplannedBytesMax
  private var answers: [Key: Bool] = [:]

  private typealias Term = (text: [UInt8], needle: [UInt8])

  /// Addresses identify a term without a look at its bytes. The condition and the item keep them valid.
  private struct Key: Hashable {
    let text: Int
    let needle: Int

    init(_ term: Term) { (text, needle) = (term.text.address, term.needle.address) }
  }

  /// Byte strings, each once. Equal ones may have different addresses.
  private struct Distinct {
    private(set) var all: [[UInt8]] = []
    private(set) var byteCount: Int = 0
    private var placesByAddress: [Int: Int] = [:]
    private var placesByHash: [Int: Int] = [:]

    mutating func place(of bytes: [UInt8]) -> Int {
      if let known = placesByAddress[bytes.address] { return known }
      let hash: Int = Int(truncatingIfNeeded: Hash64.hash(bytes))
      var place: Int = placesByHash[hash] ?? all.count
      if place == all.count || ByteOrder.compare(all[place], bytes) != 0 {
        place = all.count
        all.append(bytes)
        byteCount += bytes.count
      }
      (placesByAddress[bytes.address], placesByHash[hash]) = (place, place)
      return place
    }
  }

  /// - Parameter text: like `needle`, an operand's value in `condition` or `item`.
  mutating func text(_ text: [UInt8], holds needle: [UInt8], in condition: Condition.Node, _ item: AttributeMap) -> Bool
  {
    guard Self.takesAPass((text, needle)) else { return text.holds(needle) }
    directBytesLeft -= text.count
    if directBytesLeft >= 0 { return text.holds(needle) }
    let key: Key = Key((text, needle))
    if let known = answers[key] { return known }
    var terms: [Term] = []
    collect(condition, item, into: &terms)
    if answers.isEmpty, terms.reduce(0, { $0 + $1.text.count }) <= Self.directBytesMax {
      directBytesLeft = .max
    } else {
      answer([(text, needle)] + terms)
    }
    return answers[key] ?? text.holds(needle)
  }

  private static func takesAPass(_ term: Term) -> Bool { term.text.count > 64 && term.needle.count <= term.text.count }

  /// The terms that have no answer yet.
  private func collect(_ node: Condition.Node, _ item: AttributeMap, into terms: inout [Term]) {
    switch node {
    case .all(let nodes), .any(let nodes): for node in nodes { collect(node, item, into: &terms) }
    case .not(let node): collect(node, item, into: &terms)
    case .contains(let whole, let part):
      guard let text = whole.bytes(in: item), let needle = part.bytes(in: item) else { return }
      if Self.takesAPass((text, needle)), answers[Key((text, needle))] == nil { terms.append((text, needle)) }
    default: break
    }
  }

  /// Answers the first term, and as many more as memory allows.
  private mutating func answer(_ terms: [Term]) {
    var (texts, needles): (Distinct, Distinct) = (Distinct(), Distinct())
    var places: [(text: Int, needle: Int)] = []
    for term in terms where needles.byteCount <= Self.needleBytesMax {
      places.append((texts.place(of: term.text), needles.place(of: term.needle)))
    }
    var set: NeedleSet = NeedleSet(needles.all)
    let found: [[Bool]] = texts.all.map { set.search($0) }
    for (term, place) in zip(terms, places) { answers[Key(term)] = found[place.text][set.numbers[place.needle]] }
  }
}

extension Array {
  var address: Int { withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) } }
}

extension Condition.Operand {
  /// Nil unless it is a string or a binary.
  fileprivate func bytes(in item: AttributeMap) -> [UInt8]? {
    var found: AttributeValue? = path?.value(in: item)
    if case .value(let value) = self { found = value }
    switch found {
    case .string(let bytes), .binary(let bytes): return bytes
    default: return nil
    }
  }
}
