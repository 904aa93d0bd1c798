internal import Expressions
internal import Items
internal import TableKit

/// Items of one kind that some patterns create, and others delete in the same order.
extension ReplayData {
  /// A delete must know the partition of its item. So each hot partition has its own counters, and its own patterns.
  private struct Lane {
    let percent: Int
    /// Nil gives each item a new partition.
    var partition: (ranking: Ranking, rank: Int)?
  }

  /// A lock without a sort key cannot be a queue. It keeps its keys if it costs the same whether the item exists or not.
  static func markLocks(amongKind parts: [Part]) {
    let turning = parts.filter(\.access.turnsOver)
    let deleted = counts(turning.filter { $0.access.target == .deleted })
    guard parts[0].access.table.primary.sort.isEmpty, deleted.hottestUses > max(2, deleted.total / 50),
      turning.allSatisfy(\.access.isBlind)
    else { return }
    for part in parts where part.access.isBlind { part.claim.access.ignoresExistence = true }
  }

  /// - Parameter calls: of the whole recording.
  func prepareQueue(puts: [Part], deletes: [Part], calls: Int) {
    let (model, deleted, added) = (deletes[0].access, deletes.sum(\.claim.uses), puts.sum(\.claim.uses))
    let stock = min(
      added > 2 * deleted
        ? RecordingLimits.stockItemsMin / 10 : RecordingLimits.stockItemsMin + 20 * max(deleted - added, 0),
      RecordingLimits.preparedItemsMax, RecordingLimits.preparedBytesMax / Self.mean(deletes, \.itemBytes))
    // Where deletes are rare, most puts stay out of the queue and draw their keys freely.
    let isFed = added > 4 * deleted && !model.source.sort.isEmpty
    let lanes = lanes(isFed ? deletes : puts + deletes)
    let feeding = lanes.map { isFed ? 2 * deleted * $0.percent / added + 1 : $0.percent }
    let free = 100 - feeding.sum { $0 }
    for part in deletes { part.addresses = [] }
    for part in puts { part.addresses = isFed ? [(free, address(of: part, percent: free))] : [] }
    for (lane, fed) in zip(lanes, feeding) {
      let tag = newTag(in: model.table)
      laneCount += 1
      func address(_ part: Part, _ end: String, percent: Int) -> Address {
        let next = KeyTemplate.next("\(end)\(laneCount)")
        var keys = KeyTemplate.values(
          model.source.partition, tag: tag, next, like: model.keyed, prefixesBy: disguise)
        if let (ranking, rank) = lane.partition {
          keys = ranking.keys(ranking.text(of: rank))
          skew.add([rank: Double(part.claim.uses)], tag: ranking.tag, of: part.claim, percent: percent)
        }
        let sort = KeyTemplate.values(
          model.source.sort, tag: tag, lane.partition == nil ? KeyTemplate("") : next, like: model.keyed)
        return Address(keys: indexKeys(of: part, percent: percent)("") + keys + sort)
      }
      for (parts, end, percent) in [(puts, "added", fed), (deletes, "deleted", lane.percent)] {
        for part in parts {
          part.addresses.append(((part.addresses.last?.end ?? 0) + percent, address(part, end, percent: percent)))
        }
      }
      prepareStock(stock * max(lane.percent, 10) / 100, like: deletes) { address($0, "added", percent: 0) }
    }
    if deleted > added {
      warnings.append(
        "The application deletes more items from \(model.table.name) than it adds. After about "
          + "\(stock * calls / (deleted - added)) operations, the deletes find nothing.")
    }
    let costs = [deletes, puts].map { Self.mean($0) { 100 * $0.storageUnits } }
    if added > 0, abs(costs[1] - costs[0]) * 10 > costs[0] {
      warnings.append(
        "Items of \(model.table.name) differ between their put and their delete. After \(stock) deletes, "
          + "a delete costs what the put costs.")
    }
  }

  private func lanes(_ parts: [Part]) -> [Lane] {
    let counts = Self.counts(parts)
    var lanes: [Lane] = []
    for (key, uses) in counts.descending.prefix(parts[0].access.source.sort.isEmpty ? 0 : RecordingLimits.hotLanesMax) {
      let percent = 100 * uses / counts.total
      guard percent >= (lanes.isEmpty ? 2 : 10),
        let user = parts.first(where: { $0.claim.keys.contains { $0.key == key } }),
        let rank = ranking(of: user.claim).hotKeys.firstIndex(of: key)
      else { break }
      lanes.append(Lane(percent: percent, partition: (ranking(of: user.claim), rank)))
    }
    return (lanes + [Lane(percent: 100 - lanes.sum(\.percent))]).filter { $0.percent > 0 }
  }

  private func prepareStock(_ stock: Int, like deletes: [Part], at address: (Part) -> Address) {
    let kinds = deletes.groups(by: \.access.storageUnits)
    // They are deleted in this order, so the sizes are mixed in rounds that double.
    for divisor in kinds.count > 1 ? [32, 32, 16, 8, 4, 2] : [1] {
      for kind in kinds {
        let mean = Self.mean(kind, \.itemBytes)
        let count = (stock * kind.sum(\.claim.uses) / deletes.sum(\.claim.uses) + divisor / 2) / divisor
        guard let part = kind.min(by: { abs($0.access.itemBytes - mean) < abs($1.access.itemBytes - mean) }),
          let item = part.access.before, count > 0
        else { continue }
        let template = ItemTemplates(access: part.access, address: address(part), disguise: disguise).item(item)
        items.append(group(template, in: part.access.table, for: nil, count: count))
      }
    }
  }

  private static func counts(_ parts: [Part]) -> KeyCounts {
    KeyCounts(sumOf: parts.groups(by: \.claim.scope).map { $0[0].claim.counts })
  }

  private static func mean(_ parts: [Part], _ figure: (Access) -> Int) -> Int {
    parts.sum { $0.claim.uses * figure($0.access) } / max(parts.sum(\.claim.uses), 1)
  }
}

extension Access {
  /// Whether each run needs another item.
  var turnsOver: Bool { (target == .created || target == .deleted) && !ignoresExistence }

  /// About what it costs to create or delete its item.
  fileprivate var storageUnits: Int {
    let item = after ?? before ?? keyed
    return item.writeUnits + table.indexes.sum { $0.holds(item) ? ($0.included == nil ? item.writeUnits : 1) : 0 }
  }

  /// Whether neither its cost nor its answer shows that the item exists.
  fileprivate var isBlind: Bool {
    (verb == .put || verb == .delete) && !isStatement && storageUnits == 1 && reversal == nil
      && !options.fields.contains { $0.value.text == "ALL_OLD" }
  }
}
