/// How well a condition keeps a write from being applied twice, from weak to strong.
enum RepeatProtection: Comparable, Sendable {
  case missing
  /// The condition reads what the write changes. Whether it becomes false depends on the item.
  case assumed
  case certain
}
