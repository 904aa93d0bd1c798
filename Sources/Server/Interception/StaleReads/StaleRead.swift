import Coordinator
import Environment
import Expressions
import Items
import Messages
import Settings

/// An eventually consistent read of an earlier state: it reads the present rows and undoes the newest changes.
struct StaleRead {
  enum Rows {
    case item(RowKey)
    case range(RangeRead)
  }

  private typealias Row = (key: RowKey, item: EncodedItem)

  let source: RowSource
  let rows: Rows
  let cutoff: Instant
  private let isScan: Bool

  /// Nil unless the submission is a read that the rule makes stale.
  init?(_ part: HeldSubmission, _ rule: ErrorRule, cutoff: Instant) {
    guard let access: RowAccess = part.accesses.first, !access.isConsistent, !part.isRefused, rule.covers(access),
      rule.effect == .staleRead || access.source.globalIndex != nil
    else { return nil }
    source = access.source
    self.cutoff = cutoff
    isScan = access.key == nil
    switch part.submission {
    case .call(.get(let key, _, _)): rows = .item(key)
    case .call(.query(let range)), .call(.scan(let range)): rows = .range(range)
    default: return nil
    }
  }

  /// Reads the present rows: without the filter, which must see the earlier ones, and enough to replace hidden ones.
  func submission(hiding count: Int) -> Submission {
    switch rows {
    case .item(let key): return .call(.get(key, consistent: false))
    case .range(var range):
      range.filter = nil
      range.wanted = nil
      range.countOnly = false
      range.limit = range.limit.map { UInt32(clamping: Int($0) + count) }
      return .call(isScan ? .scan(range) : .query(range))
    }
  }

  func touches(_ change: RecordedChange, _ range: RangeRead) -> Bool {
    let (old, new): (Row?, Row?) = (row(change.old, change.key, range), row(change.new, change.key, range))
    return old?.item != new?.item
  }

  func aged(_ outcome: CallOutcome, _ hidden: [RecordedChange]) -> CallOutcome {
    switch (rows, outcome) {
    case (.item, .item): hidden.first.map { .item($0.old) } ?? outcome
    case (.range(let range), .page(let page)): .page(Self.page(earlierRows(page, range, hidden), range, page))
    default: outcome
    }
  }

  /// Nil if the item has no row in the range.
  private func row(_ item: EncodedItem?, _ itemKey: RowKey, _ range: RangeRead) -> Row? {
    guard let item, let key: RowKey = source.rowKey(of: item, itemKey: itemKey), range.lower <= key, key < range.upper
    else { return nil }
    return (key, range.fetchesItems ? item : source.projection(of: item))
  }

  /// In the order of reading, and only as far as the present page reaches.
  private func earlierRows(_ page: RangePage, _ range: RangeRead, _ hidden: [RecordedChange]) -> [Row] {
    let changed: Set<RowKey> = Set(hidden.map(\.key))
    var rows: [Row] = hidden.compactMap { row($0.old, $0.key, range) }
    if let last: RowKey = page.last { rows.removeAll { range.reads(last, before: $0.key) } }
    for item in page.items {
      guard let key: RowKey = source.itemKey(of: item), !changed.contains(key), let row: Row = row(item, key, range)
      else { continue }
      rows.append(row)
    }
    return rows.sorted { range.reads($0.key, before: $1.key) }
  }

  private static func page(_ rows: [Row], _ range: RangeRead, _ present: RangePage) -> RangePage {
    var page: RangePage = RangePage(last: present.last, fetchedSteps: present.fetchedSteps)
    for row in rows {
      page.scannedCount += 1
      page.scannedBytes += UInt64(row.item.sizeBytes)
      if (try? range.filter?.evaluate(row.item)) ?? true {
        page.count += 1
        if !range.countOnly { page.items.append(row.item) }
      }
      if page.scannedCount == range.limit || page.scannedBytes >= range.pageBytesMax {
        page.last = row.key
        break
      }
    }
    return page
  }
}

extension RangeRead {
  fileprivate func reads(_ first: RowKey, before second: RowKey) -> Bool { reverse ? second < first : first < second }
}
