internal import Expressions
internal import Items
internal import TableKit

/// The keys of accesses to single items.
extension ReplayData {
  /// Prepares the items that the part found.
  ///
  /// - Parameter percent: of the part's runs that will use this address.
  func address(of part: Part, percent: Int = 100) -> Address {
    let (claim, access, ranking) = (part.claim, part.access, ranking(of: part.claim))
    let (tag, rows, indexKeys) = (newTag(in: access.table), claim.rows, indexKeys(of: part, percent: percent))
    let isNew = access.target == .created && !access.ignoresExistence
    if isNew, access.source.sort.isEmpty {
      let keys = KeyTemplate.values(
        access.source.keys, tag: tag, .next("new"), like: access.keyed, prefixesBy: disguise)
      return Address(keys: indexKeys("") + keys)
    }
    func address(rank: String, row: String) -> Address {
      let own: KeyTemplate =
        isNew ? .next("new") : rows > 1 ? .number(row, KeyTemplate.digits(below: rows)) : KeyTemplate("")
      let sort = KeyTemplate.values(access.source.sort, tag: tag, own, like: access.keyed)
      return Address(
        keys: indexKeys(rank) + ranking.keys(.number(rank, ranking.digits)) + sort, rank: (rank, ranking.digits))
    }
    if let item = access.before, let all = preparedRanks(of: claim) {
      let template = ItemTemplates(
        access: access, address: address(rank: all, row: "number%\(rows)"), disguise: disguise)
      items.append(group(template.item(item), in: access.table, for: all, count: rows))
    }
    // An inverted index has the table's sort key as its partition key.
    for index in part.indexClaims where index.source.partition == access.source.sort && !isNew {
      skew.add([0: Double(index.uses) / Double(rows)], tag: tag, of: index)
    }
    return address(
      rank: drawnRank(of: claim, percent: percent),
      row: access.sharesPartition ? "number" : value("row", [0...rows - 1]))
  }

  /// The partition keys of the indexes that a part writes, given the name of the item's rank in the table.
  func indexKeys(of part: Part, percent: Int) -> (String) -> [AttributeName: KeyValue] {
    let makers = part.indexClaims.compactMap { indexKey($0, of: part, percent: percent) }
    return { rank in makers.reduce([:]) { $0 + $1(rank) } }
  }

  /// Nil leaves the key to ``ItemTemplates``, which spreads it.
  private func indexKey(_ claim: Claim, of part: Part, percent: Int) -> ((String) -> [AttributeName: KeyValue])? {
    let (access, ranking, names) = (part.access, ranking(of: claim), claim.source.partition.map(\.name))
    guard claim.counts.hottestUses > 1, !names.contains(where: access.table.primary.hasKey),
      let hottest = claim.ranks.max(by: { $0.value < $1.value })
    else { return nil }
    let isCrossed = access.crossedIndexes.contains(claim.source)
    let moves = names.contains { isCrossed ? access.flips($0) : access.alters($0) }
    // A row that draws its old key again costs less, unless another of its keys changes.
    let movesAnyway = access.table.indexes.filter { names.contains(where: $0.hasKey) }.allSatisfy {
      $0.sort.contains { !names.contains($0.name) && access.alters($0.name) }
    }
    if access.target == .present, moves, !movesAnyway { return nil }
    if access.target != .present || moves && !isCrossed {
      let keys = ranking.keys(.number(drawnRank(of: claim, percent: percent), ranking.digits))
      return { _ in keys }
    }
    // A key that stays must follow from the item.
    let count = min(Int((Double(claim.uses) / hottest.value).rounded()), part.claim.ranks.count)
    guard count > 1 else {
      skew.add([hottest.key: Double(claim.uses)], tag: ranking.tag, of: claim)
      return { _ in ranking.keys(ranking.text(of: hottest.key)) }
    }
    let (tag, row) = (newTag(in: access.table), access.row(in: claim.source))
    for (rank, uses) in part.claim.ranks { skew.add([rank % count: uses], tag: tag, of: claim) }
    return { [disguise] in
      KeyTemplate.values(
        claim.source.partition, tag: tag, .number("\($0)%\(count)", KeyTemplate.digits(below: count)), like: row,
        prefixesBy: disguise)
    }
  }
}
