internal import Expressions
internal import Items

/// The keys of accesses to single items.
extension Stage {
  /// Prepares the item that the access found.
  func address(of access: Access, in pattern: Pattern, _ share: KeyCounts.Share) -> Address {
    let (partition, sort) = (access.source.partition[0], access.source.sort.first)
    if access.target == .created || access.target == .deleted,
      let place = queues.firstIndex(where: { $0.model.isOfKind(access) })
    {
      return self.address(inQueue: place, access.target == .created ? "added" : "deleted")
    }
    if access.target == .created, sort == nil {
      let text = KeyText.tag(newTag(in: access.table), partition.type) + .next("new")
      return Address(keys: [partition.name: text.value(partition, like: access.keyed)])
    }
    let bytes = access.before?.sizeBytes ?? 0
    let rowsMax = bytes == 0 ? 1 : min(100, RecordLimits.preparedBytesMax / bytes)
    let rows = access.sharesPartition ? access.count : min(share.itemsPerPartition, rowsMax)
    let least = access.sharesPartition ? 1 : 2 * access.count - 1
    let size = partitions(share, items: rows, bytes: rows * bytes, atLeast: least, for: pattern)
    let number = population(for: access, in: pattern, share, size: size)
    let (joined, rowTag) = (populations[number], sort.map { KeyText.tag(newTag(in: access.table), $0.type) })
    func address(rank: String, row: @autoclosure () -> String) -> Address {
      var address = Address(rank: (rank, joined.digits))
      address.keys[partition.name] = (.tag(joined.tag, partition.type) + address.rankText)
        .value(partition, like: joined.users[0].access.keyed)
      guard let sort, let rowTag else { return address }
      let own = rows > 1 ? KeyText.number(row(), KeyText.digits(below: rows)) : KeyText("")
      address.keys[sort.name] = (rowTag + (access.target == .created ? .next("new") : own)).value(
        sort, like: access.keyed)
      return address
    }
    let owner = sort == nil ? joined.users[0].access : access
    if let item = owner.before {
      let all = uniform("all", count: sort == nil ? joined.size : size)
      let template = ItemTemplates(
        access: owner, address: address(rank: all, row: "number%\(rows)"), disguise: disguise)
      let group = group(template.item(item), in: access.table, for: all, count: rows)
      if sort == nil, let place = joined.place {
        items[place] = group
      } else {
        populations[number].place = items.count
        items.append(group)
      }
    }
    return address(
      rank: skewed(share, count: size), row: access.sharesPartition ? "number" : uniform("row", count: rows))
  }

  /// With a sort key, patterns share only partitions. Without one they must share the items too.
  private func population(for access: Access, in pattern: Pattern, _ share: KeyCounts.Share, size: Int) -> Int {
    let found = populations.firstIndex { known in
      known.hottest == share.hottest && share.hottest != nil && KeyText.digits(below: size) <= known.digits
        && known.users.allSatisfy { other in
          guard other.access.table.name == access.table.name else { return false }
          let areApart =
            other.pattern.name == pattern.name
            || [other.pattern, pattern].contains { $0.operation.contains("Transact") }
          return !access.source.sort.isEmpty || !areApart && other.access.canShareItems(with: access)
        }
    }
    guard let found else {
      populations.append(
        Population(
          tag: newTag(in: access.table), hottest: share.hottest, digits: max(KeyText.digits(below: size), 3),
          users: [(pattern, access)], size: size))
      return populations.count - 1
    }
    populations[found].users.append((pattern, access))
    populations[found].size = max(populations[found].size, size)
    return found
  }

  /// Gives each kind of item that is deleted a queue with a stock.
  func openQueues(_ patterns: [Pattern]) {
    let uses = patterns.flatMap { pattern in
      pattern.sample.accesses.map { (access: $0, items: $0.count * pattern.recorded.calls) }
    }
    for (model, _) in uses where model.target == .deleted && !queues.contains(where: { $0.model.isOfKind(model) }) {
      queues.append(Queue(tag: newTag(in: model.table), model: model))
      let deletes = uses.filter { $0.access.isOfKind(model) && $0.access.target == .deleted }
      let puts = uses.filter { $0.access.isOfKind(model) && $0.access.target == .created }
      let (deleted, added) = (deletes.sum(\.items), puts.sum(\.items))
      let bytes = deletes.sum { $0.items * $0.access.itemBytes } / deleted
      let stock = min(
        added > 2 * deleted
          ? RecordLimits.stockItemsMin / 10 : RecordLimits.stockItemsMin + 20 * max(deleted - added, 0),
        RecordLimits.preparedItemsMax, RecordLimits.preparedBytesMax / bytes)
      prepareStock(stock, like: deletes)
      if deleted > added {
        warnings.append(
          "The application deletes more items from \(model.table.name) than it adds. After about "
            + "\(stock * patterns.sum(\.recorded.calls) / (deleted - added)) operations, the deletes find nothing.")
      }
      let costs = [deletes, puts].map { all in Double(all.sum { $0.items * $0.access.storageUnits }) }
      if added > 0, abs(costs[1] / Double(added) * Double(deleted) / costs[0] - 1) > 0.1 {
        warnings.append(
          "Items of \(model.table.name) differ between their put and their delete. After \(stock) deletes, "
            + "a delete costs what the put costs.")
      }
    }
  }

  private func prepareStock(_ stock: Int, like deletes: [(access: Access, items: Int)]) {
    let (address, total) = (address(inQueue: queues.count - 1, "added"), deletes.sum(\.items))
    let kinds = deletes.groups(by: \.access.storageUnits)
    // They are deleted in this order, so the sizes are mixed in rounds that double.
    for divisor in kinds.count > 1 ? [32, 32, 16, 8, 4, 2] : [1] {
      for kind in kinds {
        let mean = kind.sum { $0.items * $0.access.itemBytes } / kind.sum(\.items)
        let count = (stock * kind.sum(\.items) / total + divisor / 2) / divisor
        guard let access = kind.map(\.access).min(by: { abs($0.itemBytes - mean) < abs($1.itemBytes - mean) }),
          let item = access.before, count > 0
        else { continue }
        let template = ItemTemplates(access: access, address: address, disguise: disguise).item(item)
        items.append(group(template, in: access.table, for: nil, count: count))
      }
    }
  }

  private func address(inQueue place: Int, _ end: String) -> Address {
    let queue = queues[place]
    var address = Address()
    for (number, key) in queue.model.source.keys.enumerated() {
      let text = KeyText.tag(queue.tag, key.type) + (number == 0 ? .next("\(end)\(place + 1)") : KeyText(""))
      address.keys[key.name] = text.value(key, like: queue.model.keyed)
    }
    return address
  }
}

extension Access {
  fileprivate func isOfKind(_ other: Access) -> Bool { table.name == other.table.name && entity == other.entity }

  /// About what it costs to create or delete its item.
  fileprivate var storageUnits: Int {
    let item = after ?? before ?? keyed
    return item.writeUnits + table.indexes.sum { $0.holds(item) ? ($0.included == nil ? item.writeUnits : 1) : 0 }
  }

  /// - Parameter other: comes later. Writes come before reads.
  fileprivate func canShareItems(with other: Access) -> Bool {
    let items = [before, after, other.before, other.after].compactMap { $0 }
    guard items.count == 4, other.paths.allSatisfy(\.isTopLevel), items[0].count <= RecordLimits.mapEntriesMax,
      !other.writes || writes && table.indexes.isEmpty && paths.allSatisfy(\.isTopLevel)
    else { return false }
    let shapes = items.map { $0.elements.map { $0.name + [ValueType(of: $0.value).rawValue] } }
    return (Set(shapes).count == 1 || other.verb == .get && other.showsRows)
      && items.allSatisfy {
        $0.writeUnits == items[2].writeUnits && abs($0.sizeBytes - items[2].sizeBytes) * 20 <= items[2].sizeBytes
      }
  }
}
