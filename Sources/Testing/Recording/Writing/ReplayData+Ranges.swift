internal import Expressions
internal import Items
internal import TableKit

/// The values of a key condition.
struct QueryRange {
  var fixed: [(key: AttributeName, values: [JSONValue])]
  var bounds: (key: AttributeName, prefix: JSONValue, low: JSONValue, high: JSONValue)?
  /// A key before the first row.
  var start: JSONValue?
}

/// A query gets a range of sort keys that holds just the page that it read. A scan gets such a table.
extension ReplayData {
  func prepareScan(_ access: inout Access) {
    let stem = access.table.name.prefix(230)
    var number = 1
    while tables.contains(where: { $0.name == "\(stem)-scan\(number)" }) { number += 1 }
    access.table.name = "\(stem)-scan\(number)"
    access.table.indexes.removeAll { $0.name != access.source.name && $0.isLocal == false }
    tables.append(access.table)
    // A call that scans a whole table pays for each of its partitions. A later page or a segment does not.
    if access.isStatement, access.page.continues, access.page.bytes < 16 << 10 {
      access.options = access.options.setting(["Limit": .integer(max(access.page.rowCount, 1))])
    } else if !access.isStatement, access.page.continues || access.options["TotalSegments"] != nil {
      access.options = access.options.setting(["Segment": .integer(0), "TotalSegments": .integer(1)])
    }
    prepareRows(access, RowKeys(access: access, tag: 0, rank: nil))
  }

  func prepareQuery(_ claim: Claim) -> QueryRange {
    if claim.hasNeighbours { claim.access.confine() }
    let (access, tag, ranking) = (claim.access, newTag(in: claim.access.table), ranking(of: claim))
    func keys(_ rank: String) -> RowKeys {
      RowKeys(access: access, tag: tag, rank: (rank, ranking.digits), ranking: ranking)
    }
    if let all = preparedRanks(of: claim) { prepareRows(access, keys(all)) }
    return keys(drawnRank(of: claim)).range
  }

  private func prepareRows(_ access: Access, _ keys: RowKeys) {
    var offset = 0
    if access.condition != nil { project(Disguise.absent, for: access) }
    for rows in access.page.rows {
      var item = ItemTemplates(access: access, address: keys.address(rows, offset), disguise: disguise).item(
        rows.item)
      if rows.isFilteredOut || rows.hiddenBytes > 2 {
        let name = rows.isFilteredOut ? Disguise.absent : Disguise.spare
        item = item.setting([name: Disguise.letters(rows.hiddenBytes - name.count)])
        project(name, for: access)
      }
      items.append(group(item, in: access.table, for: keys.rank?.name, count: rows.count))
      offset += rows.count
    }
  }

  private func project(_ name: String, for access: Access) {
    guard let table = tables.firstIndex(where: { $0.name == access.table.name }),
      let index = tables[table].indexes.firstIndex(where: { $0.name == access.source.name }),
      let included = tables[table].indexes[index].included
    else { return }
    tables[table].indexes[index].included = (included + [Array(name.utf8)]).withoutRepeats
  }
}

extension Access {
  /// Closes the range of a query at both ends, to keep the rows of other patterns out.
  fileprivate mutating func confine() {
    guard let sort = source.sort.first, keyed[sort.name] == nil, page.bound?.form != .between else { return }
    page.bound = (sort.type == .number ? .between : .prefix, .null)
    mention(sort.name)
  }
}

private struct RowKeys {
  let access: Access
  let tag: Int
  let rank: (name: String, digits: Int)?
  var ranking: Ranking?

  private var keys: [QueryKey] { (access.source.keys + access.table.primary.keys).withoutRepeats }

  private func isFixed(_ key: QueryKey) -> Bool { access.keyed[key.name] != nil }

  private func own(_ key: QueryKey) -> KeyTemplate { .tag(tag, key.type) + Address(rank: rank).rankText }

  /// - Parameter branch: two digits that tell the partitions of one statement apart.
  private func fixed(_ key: QueryKey, branch: KeyTemplate) -> KeyValue {
    if access.page.partitions > 1, key == access.source.partition[0] {
      return (own(key) + branch).value(key, like: access.keyed)
    }
    return ranking?.keys(Address(rank: rank).rankText)[key.name] ?? own(key).value(key, like: access.keyed)
  }

  /// Every key that the query leaves open begins with this. No other key has a capital R first, or is negative.
  private func prefix(_ key: QueryKey) -> KeyTemplate {
    if key.type == .number { return KeyTemplate("-\(tag + 1).", width: "\(tag + 1)".count) }
    let text = KeyTemplate("R") + .tag(tag, key.type)
    return text + KeyTemplate("".filled(to: key.type == .binary ? 4 - text.width % 4 : 1, with: "R"))
  }

  /// The marks that follow a prefix, in ascending order. The rows lie between the second and the third.
  private func marks(_ key: QueryKey) -> [KeyTemplate] {
    (key.type == .number ? "3 2 01 0" : key.type == .binary ? "A B + /" : "+ - z ~").split(separator: " ").map {
      KeyTemplate("\($0)")
    }
  }

  func address(_ rows: SeenPage.Rows, _ offset: Int) -> Address {
    let (page, number) = (access.page, "number%\(rows.count)" + (offset > 0 ? "+\(offset)" : ""))
    let branch = KeyTemplate.number(page.rowCount > page.partitions ? "number%\(page.partitions)" : number, 2)
    var address = Address(rank: rank)
    for key in keys {
      let scope = key == access.table.primary.partition[0] ? address.rankText : KeyTemplate("")
      let open =
        prefix(key) + KeyTemplate(key.type == .number ? "1" : "") + scope
        + .number(number, KeyTemplate.digits(below: page.rowCount))
      address.keys[key.name] = isFixed(key) ? fixed(key, branch: branch) : open.value(key, like: rows.item)
    }
    return address
  }

  var range: QueryRange {
    var range = QueryRange(
      fixed: access.source.keys.filter(isFixed).map { key in
        let count = key == access.source.partition[0] ? access.page.partitions : 1
        return (key.name, (0..<count).map { fixed(key, branch: KeyTemplate("\($0 / 10)\($0 % 10)")).json })
      })
    guard let sort = access.source.sort.first(where: { !isFixed($0) }) else { return range }
    func edge(_ key: QueryKey, _ mark: Int, like item: AttributeMap) -> JSONValue {
      (prefix(key) + marks(key)[mark]).value(key, like: key.type == .number ? AttributeMap() : item).json
    }
    let model = AttributeMap([.init(name: sort.name, value: access.page.bound?.value ?? .null)])
    range.bounds = (
      sort.name, prefix(sort).value(sort, like: AttributeMap()).json,
      edge(sort, 0, like: model),
      edge(sort, 3, like: model)
    )
    guard access.page.continues else { return range }
    let descends = access.options["ScanIndexForward"]?.bool == false
    range.start = .object(
      keys.map { key in
        let open = edge(key, descends ? 2 : 1, like: access.page.rows.first?.item ?? model)
        return .init(name: key.name, value: isFixed(key) ? fixed(key, branch: KeyTemplate("")).json : open)
      })
    return range
  }
}
