internal import Items
internal import TableKit

/// The partitions that one part of a pattern uses in one table or index.
final class Claim {
  let pattern: Pattern
  var access: Access
  let source: TableDesign.Source
  let scope: KeyCounts.Scope
  /// Of its whole scope.
  let counts: KeyCounts
  /// Its share of the recorded keys, the hottest first. A made-up key is nil.
  private(set) var keys: [(key: Int?, uses: Double)] = []
  /// How many keys it lost to the limits of preparation.
  private(set) var droppedKeys = 0

  /// Uses by the number of the partition in the replay.
  var ranks: [Int: Double] = [:]
  /// Ranks whose items another claim prepares.
  var borrowed = Set<Int>()
  var hasNeighbours = false
  var sharesItems = false

  init(_ access: Access, of pattern: Pattern, in source: TableDesign.Source, _ census: Census) {
    (self.pattern, self.access, self.source) = (pattern, access, source)
    scope = KeyCounts.Scope(pattern.operation, access, in: source)
    counts = census.keys[scope] ?? KeyCounts()
  }

  var uses: Int { pattern.recorded.calls * access.count }
  var isIndexWrite: Bool { source != access.source }

  /// How many different partitions one call needs.
  var draws: Int { isIndexWrite || access.sharesPartition ? 1 : access.count }

  /// Whether it can share a partition without sharing items.
  var keepsApart: Bool { isIndexWrite || !source.sort.isEmpty && access.page.partitions == 1 }

  /// Its items in each partition.
  var rows: Int {
    if access.isRange { return access.page.rowCount }
    if access.sharesPartition { return access.count }
    guard let item = access.before, !source.sort.isEmpty else { return 1 }
    return min(counts.itemsPerPartition, 100, RecordingLimits.preparedBytesMax / item.sizeBytes)
  }

  /// Gives each key of one scope to as few claims as can take its uses, so that few items must be prepared.
  static func deal(among claims: [Claim]) {
    var room = claims.map { Double($0.uses) }
    let scale = room.sum { $0 } / Double(max(claims[0].counts.total, 1))
    for (key, uses) in claims[0].counts.descending {
      var rest = Double(uses) * scale
      for place in room.indices.sorted(by: { room[$0] > room[$1] }) {
        let taken = min(rest, room[place], Double(claims[place].uses / claims[place].draws))
        guard taken > 0.001 else { break }
        claims[place].keys.append((key, taken))
        room[place] -= taken
        rest -= taken
      }
    }
    for claim in claims { claim.fit() }
  }

  private func fit() {
    while keys.count < draws { keys.append((nil, Double(uses / draws))) }
    guard !isIndexWrite, access.target == .present else { return }
    let bytes = access.isRange ? access.page.bytes : rows * access.itemBytes
    let most = max(
      min(RecordingLimits.preparedItemsMax / max(rows, 1), RecordingLimits.preparedBytesMax / max(bytes, 1)), draws)
    droppedKeys = max(keys.count - most, 0)
    for place in 0..<droppedKeys { keys[most - 1 - place % ((most + 1) / 2)].uses += keys[most + place].uses }
    keys.removeLast(droppedKeys)
  }
}
