/// Counts the lines in which one price list differs from another.
package struct PriceChange: Sendable, CustomStringConvertible {
  package let earlierCount: Int
  package let count: Int
  package let added: Int
  package let changed: Int

  package var removed: Int { earlierCount + added - count }

  package init(from earlier: [Price], to prices: [Price]) {
    let known = Dictionary(earlier.map { ($0.identity, $0) }) { $1 }
    earlierCount = known.count
    count = prices.count
    added = prices.count { known[$0.identity] == nil }
    changed = prices.count { known[$0.identity] != $0 } - added
  }

  package var description: String {
    "The list has \(count) \(count == 1 ? "price" : "prices"): \(added) added, \(changed) changed, \(removed) removed."
  }
}
