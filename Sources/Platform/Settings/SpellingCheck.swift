/// Finds misspelt attributes in rules. A table has no list of its attributes, so only its items can tell.
package struct SpellingCheck {
  /// The names that no item had so far, each with a similar name that is in use.
  package private(set) var unmatched: [(name: String, similar: String?)]
  /// Names that cannot be meant, or that were compared already.
  private var known: Set<[UInt8]>

  /// Bounds the work for a table whose attribute names are data.
  private static let knownMax = 10_000
  private static let nameBytesMax = 255

  /// - Parameter others: attributes that the rules cannot have meant, such as keys.
  package init(_ typed: [[UInt8]], others: [[UInt8]]) {
    unmatched = typed.map { (String(decoding: $0, as: UTF8.self), nil) }
    known = Set(typed + others)
  }

  /// - Parameter attributes: of a page of items.
  package mutating func see(_ attributes: Set<[UInt8]>) {
    unmatched.removeAll { attributes.contains(Array($0.name.utf8)) }
    for attribute in attributes where !unmatched.isEmpty { compare(attribute) }
  }

  /// Takes a name that may be meant, but that no item needs to have.
  package mutating func compare(_ attribute: [UInt8]) {
    guard attribute.count <= Self.nameBytesMax, !known.contains(attribute) else { return }
    if known.count < Self.knownMax { known.insert(attribute) }
    let name = String(decoding: attribute, as: UTF8.self)
    for index in unmatched.indices where NearestName.isSlip(unmatched[index].name, for: name) {
      unmatched[index].similar = min(name, unmatched[index].similar ?? name)
    }
  }
}
