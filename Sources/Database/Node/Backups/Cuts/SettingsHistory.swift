import Archive
import Catalog

/// The settings that a table had while its unstored cuts held. A list of cuts has one definition, so a change divides the list.
struct SettingsHistory {
  /// Each table had its settings until just before that time. Oldest first.
  private var earlier: [(table: Table, endMs: UInt64)] = []

  /// Changes pile up only while the store is away. Cuts from before a forgotten change get later settings.
  private static let changesMax = 64

  mutating func note(from old: Table, to new: Table, atMs: UInt64) {
    let isChanged = old.definition != new.definition || old.indexes != new.indexes
    guard isChanged, old.definition.pointInTimeRecovery != nil else { return }
    earlier.append((old, max(atMs, earlier.last?.endMs ?? 0)))
    if earlier.count > Self.changesMax { earlier.removeFirst() }
  }

  /// The same cuts in one list for each state of the settings, oldest first. A cut that held across a change is in both.
  func divide(_ list: CutList) -> [CutList] {
    var lists: [CutList] = []
    var rest: [Cut] = list.cuts
    for (table, endMs) in earlier {
      var before = Array(rest.prefix { $0.fromMs < endMs })
      guard var last = before.last else { continue }
      rest.removeFirst(before.count)
      if last.untilMs >= endMs {
        before[before.count - 1].untilMs = endMs - 1
        last.fromMs = endMs
        rest.insert(last, at: 0)
      }
      lists.append(CutList(table: table, sinceMs: list.sinceMs, cuts: before))
    }
    return rest.isEmpty ? lists : lists + [CutList(table: list.table, sinceMs: list.sinceMs, cuts: rest)]
  }

  /// The newest stored cut may be stored again, so the changes since its beginning stay.
  mutating func stored(_ list: CutList) {
    let newestMs = list.cuts[list.cuts.count - 1].fromMs
    earlier.removeAll { $0.endMs <= newestMs }
  }
}
