internal import Items
internal import Settings
internal import Streams

/// Finds a mapping's residency rules that hide nothing.
struct RuleSpelling {
  private let rules: [ResidencyRule]
  private var check: SpellingCheck

  init(_ mapping: Mapping, _ shape: TableShape) {
    rules = mapping.residency.filter { !$0.isRare }
    let others = mapping.residency.map(\.attribute) + [shape.partitionKey, shape.sortKey ?? []]
    check = SpellingCheck(rules.map(\.attribute), others: others)
    for column in mapping.filledColumns { check.compare(Array(column.attribute.utf8)) }
  }

  /// The rules whose attribute no item had so far, each with a similar name that the items or the mapping use.
  var unmatched: [(rule: ResidencyRule, similar: String?)] {
    rules.compactMap { rule in check.unmatched.first { $0.name == rule.name }.map { (rule, $0.similar) } }
  }

  mutating func see(_ items: [AttributeMap]) {
    if !check.unmatched.isEmpty { check.see(Set(items.lazy.flatMap(\.elements).map(\.name))) }
  }

  static func advice(_ similar: String) -> String {
    "did you mean '\(similar)'? If the spelling is right, add 'rare: true' to the rule"
  }
}
