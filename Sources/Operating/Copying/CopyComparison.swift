internal import Items
internal import Synchronization

/// What a comparison of two tables has found. It keeps keys and names of attributes, and no other values.
struct CopyComparison: Sendable {
  enum Kind: String, Sendable { case missing, different, extra }

  struct Difference: Sendable {
    let kind: Kind
    let key: JSONValue
    let attributes: [String]
  }

  /// Of the source.
  var items: Int = 0
  /// Items that only one table has, because the other one's time to live has deleted them.
  var expired: Int = 0
  var counts: [Kind: Int] = [:]
  var named: [Difference] = []
  /// Whether a table was written after the writes should have stopped, or the stream may have hidden that.
  var hasSeenWrites: Bool = false
  var isComplete: Bool = false

  var isEqual: Bool { isComplete && counts.isEmpty && !hasSeenWrites }

  fileprivate mutating func add(_ kind: Kind, _ item: CopiedItem, other: EncodedItem?) throws {
    counts[kind, default: 0] += 1
    guard named.count < CopyLimits.namedDifferencesMax else { return }
    var names: [[UInt8]] = []
    if let one: EncodedItem = item.image, let other {
      names = try Set(one.attributeNames() + other.attributeNames()).filter {
        try one.encodedValue(named: $0) != other.encodedValue(named: $0)
      }
    }
    let attributes: [String] = names.map { String(decoding: $0, as: UTF8.self) }.sorted()
    named.append(Difference(kind: kind, key: try item.key.json(), attributes: attributes))
  }
}

extension TablePair {
  /// Looks up each item of the source in the target, and then makes sure that the target has no others. The copy writes
  /// nothing meanwhile.
  func compare() async throws {
    let now: TableBlueprint? = try await TableBlueprint(target.name, at: run.target)
    guard let now, now.identity == checkpoint.target else {
      throw CopyError("the target table \(target.name) was deleted")
    }
    let targetExpiry: [UInt8]? = try await now.expiryAttribute().map { Array($0.utf8) }
    try await eachItem(of: source, in: target) { [self] batch in
      let compared: Int = try progress.withLock { progress in
        for (item, other) in batch where item.image != other {
          try judge(item, other: other, ifAlone: .missing, expiry: targetExpiry, &progress.comparison)
        }
        progress.comparison.items += batch.count
        return progress.comparison.items
      }
      show("comparing, \(compared) items so far")
    }
    show("looking for items that only the target has")
    // A count proves that only if the target deletes nothing by itself.
    let found: Int = progress.withLock { $0.comparison.items - $0.comparison.counts[.missing, default: 0] }
    let hasOthers: Bool = targetExpiry == nil ? try await countTarget() != found : true
    if hasOthers { try await findExtraItems(doCountsDiffer: targetExpiry == nil) }
    progress.withLock { $0.comparison.isComplete = true }
  }

  private func findExtraItems(doCountsDiffer: Bool) async throws {
    try await eachItem(of: target, in: source) { [self] batch in
      try progress.withLock { progress in
        for (item, other) in batch where other == nil {
          try judge(item, other: nil, ifAlone: .extra, expiry: expiry, &progress.comparison)
        }
      }
    }
    // The counts differ and no item explains it: somebody writes to one of the tables.
    progress.withLock {
      if doCountsDiffer, $0.comparison.counts.isEmpty, $0.comparison.expired == 0 { $0.comparison.hasSeenWrites = true }
    }
  }

  /// - Parameter expiry: the attribute of the other table's time to live.
  private func judge(
    _ item: CopiedItem, other: EncodedItem?, ifAlone kind: CopyComparison.Kind, expiry: [UInt8]?,
    _ result: inout CopyComparison
  ) throws {
    if other == nil, let image: EncodedItem = item.image, Self.hasExpired(image, by: expiry) {
      result.expired += 1
      return
    }
    try result.add(other == nil ? kind : .different, item, other: other)
  }

  private func countTarget() async throws -> Int {
    let count: Atomic<Int> = Atomic(0)
    try await TaskSlots.each(run.plan.segments) { [self] segment in
      try await target.scan(segment: segment, of: run.plan.segments, options: ["Select": .text("COUNT")]) {
        let counted: Int = count.add($0.count ?? 0, ordering: .relaxed).newValue
        show("counting the target's items, \(counted) so far")
      }
    }
    return count.load(ordering: .relaxed)
  }
}
