internal import Items
internal import Settings
internal import Streams

/// Finds residency rules that hide nothing. A table has no list of its attributes, so only its items can tell.
struct RuleSpelling {
  /// The rules whose attribute no item had so far, each with a similar name that the items or the mapping use.
  private(set) var unmatched: [(rule: ResidencyRule, similar: String?)]
  /// Names that cannot be meant, or that were compared already.
  private var known: Set<[UInt8]>

  private static let knownMax = 10_000

  init(_ mapping: Mapping, _ shape: TableShape) {
    unmatched = mapping.residency.filter { !$0.isRare }.map { ($0, nil) }
    known = Set(mapping.residency.map(\.attribute) + [shape.partitionKey, shape.sortKey ?? []])
    for column in mapping.filledColumns { compare(Array(column.attribute.utf8)) }
  }

  mutating func see(_ items: [AttributeMap]) {
    for item in items where !unmatched.isEmpty {
      unmatched.removeAll { item[$0.rule.attribute] != nil }
      for element in item.elements { compare(element.name) }
    }
  }

  static func advice(_ similar: String) -> String {
    "did you mean '\(similar)'? If the spelling is right, add 'rare: true' to the rule"
  }

  private mutating func compare(_ attribute: [UInt8]) {
    guard !known.contains(attribute) else { return }
    if known.count < Self.knownMax { known.insert(attribute) }
    let name = String(decoding: attribute, as: UTF8.self)
    for index in unmatched.indices where NearestName.isSlip(unmatched[index].rule.name, for: name) {
      unmatched[index].similar = name
    }
  }
}
