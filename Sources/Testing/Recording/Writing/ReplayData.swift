internal import Expressions
internal import Glibc
internal import Items
internal import TableKit

/// The tables, values and prepared items of a workload. No pattern changes the cost of another pattern's items.
final class ReplayData {
  let disguise: Disguise
  var tables: [TableDesign] = []
  var items: [JSONValue] = []
  var skew = Skew()
  var laneCount = 0
  var warnings: [String] = []
  private(set) var values: [JSONValue] = []
  private var rankings: [KeyCounts.Scope: Ranking] = [:]
  private var valueNames: [String: [JSONValue: String]] = [:]
  private var tags: [String: Int] = [:]

  init(_ disguise: Disguise) { self.disguise = disguise }

  func newTag(in table: TableDesign) -> Int {
    defer { tags[table.name, default: 0] += 1 }
    return tags[table.name] ?? 0
  }

  /// Gives each part its keys and items.
  func prepare(_ parts: [Part], calls: Int) {
    let kinds = parts.filter { !$0.access.isRange }.groups { "\($0.access.entity) \($0.access.table.name)" }
    for kind in kinds { Self.markLocks(amongKind: kind) }
    let spaces = parts.filter { $0.access.verb != .scan }.flatMap { [$0.claim] + $0.indexClaims }.groups(
      by: \.scope.space)
    for claims in spaces { rank(claims) }
    for kind in kinds {
      let deletes = kind.filter { $0.access.turnsOver && $0.access.target == .deleted }
      for part in kind where deletes.isEmpty || !part.access.turnsOver { part.addresses = [(100, address(of: part))] }
      if !deletes.isEmpty {
        prepareQueue(puts: kind.filter { $0.access.target == .created }, deletes: deletes, calls: calls)
      }
    }
    for part in parts where part.access.isRange {
      if part.access.verb == .scan { prepareScan(&part.claim.access) } else { part.range = prepareQuery(part.claim) }
    }
    warnings += spaces.compactMap(skew.warning)
  }

  private func rank(_ claims: [Claim]) {
    let scopes = claims.groups(by: \.scope)
    for scope in scopes { Claim.deal(among: scope) }
    for related in Ranking.related(scopes) {
      let ranking = Ranking(related, tag: newTag(in: related[0].access.table), disguise: disguise)
      for claim in related { rankings[claim.scope] = ranking }
    }
    warnings += claims.filter { $0.droppedKeys > 0 }.map {
      "Some calls of \($0.pattern.name) use \($0.keys.count) partition keys instead of "
        + "\($0.keys.count + $0.droppedKeys), to prepare less."
    }
  }

  func ranking(of claim: Claim) -> Ranking {
    guard let ranking = rankings[claim.scope] else { fatalError("A claim was not ranked.") }
    return ranking
  }

  /// The name of a value that draws ranks as often as the recording used their keys.
  ///
  /// - Parameter percent: of the claim's uses that will draw it.
  func drawnRank(of claim: Claim, percent: Int = 100) -> String {
    skew.add(claim.ranks, tag: ranking(of: claim).tag, of: claim, percent: percent)
    let (calls, hot) = (Double(claim.pattern.recorded.calls), ranking(of: claim).hotKeys.count)
    // A call draws no key twice, so a key that most calls have needs more weight.
    let weights = claim.ranks.mapValues { claim.draws > 1 ? -calls * log(max(1 - $0 / calls, 0.02)) : $0 }
    let bands = Self.bands(weights.keys.sorted()) { first, next in
      let uses = weights[first, default: 0]
      return abs(uses - weights[next, default: 0]) <= (first < hot ? uses / 10 : max(uses * 0.3, uses.squareRoot()))
    }
    return value(
      claim.isIndexWrite ? "index" : "key", bands, weights: bands.map { Array($0).sum { weights[$0, default: 0] } })
  }

  /// The name of a value with the ranks whose items the claim prepares.
  func preparedRanks(of claim: Claim) -> String? {
    let own = Set(claim.ranks.keys).subtracting(claim.borrowed)
    return own.isEmpty ? nil : value("all", Self.bands(own.sorted()) { _, _ in true })
  }

  private static func bands(_ ranks: [Int], areAlike: (Int, Int) -> Bool) -> [ClosedRange<Int>] {
    ranks.reduce(into: []) { bands, rank in
      guard let last = bands.last, last.upperBound == rank - 1, areAlike(last.lowerBound, rank) else {
        return bands.append(rank...rank)
      }
      bands[bands.count - 1] = last.lowerBound...rank
    }
  }

  /// Equal values get one name.
  func value(_ stem: String, _ ranges: [ClosedRange<Int>], weights: [Double] = []) -> String {
    let texts: [JSONValue] = ranges.map {
      $0.count == 1 ? .integer($0.lowerBound) : .text("\($0.lowerBound)..\($0.upperBound)")
    }
    let value = JSONValue(fields: [
      "range": ranges.count > 1 ? .array(texts) : texts[0],
      "weights": weights.count > 1 ? .array(weights.map(JSONValue.weight)) : nil,
    ])
    if let known = valueNames[stem]?[value] { return known }
    let name = "\(stem)\(valueNames[stem, default: [:]].count + 1)"
    valueNames[stem, default: [:]][value] = name
    values.append(.object(JSONValue.members(["name": .text(name)]).fields + value.fields))
    return name
  }

  func group(_ item: JSONValue, in table: TableDesign, for name: String?, count: Int) -> JSONValue {
    JSONValue(fields: [
      "table": .text(table.name), "for": name.map { .array([.text($0)]) }, "count": count > 1 ? .integer(count) : nil,
      "item": item,
    ])
  }
}
