/// Tells whether two incarnations of one node number belong to the same founding of a region.
///
/// If all nodes start without data, they found the region anew, under the same name and with the same replica ids. The two
/// histories must never mix. So each founder draws its first incarnation at random, in very large steps. Later starts and
/// new joins add little to it. Founders of earlier releases began at 1.
enum Founding {
  private static let step: UInt64 = 1 << 40

  /// Incarnations from here on tell no founding. A node takes one if it cannot continue from its last.
  static let untold: UInt64 = 1 << 59

  static func firstIncarnation(_ random: UInt64) -> UInt64 { (1 + random % (untold / step - 2)) * step }

  /// False also where it cannot be told.
  static func differs(_ one: UInt64, _ other: UInt64) -> Bool {
    max(one, other) < untold && max(one, other) - min(one, other) >= step / 2
  }
}
