import DataAPI
import Glibc

/// The times that a reader asks for. They are written as in entries, so texts compare as times do.
package struct TrailPeriod {
  let since: String?
  let before: String?

  package init(since: String? = nil, before: String? = nil) { (self.since, self.before) = (since, before) }

  var isWhole: Bool { since == nil && before == nil }

  package func contains(_ entry: ReadEntry) -> Bool { isWhole || overlaps(entry.firstTime, entry.time) }

  /// False if a file that begins and ends with these entries has none of the period.
  func mayLie(between first: ReadEntry, and last: ReadEntry) -> Bool {
    let slackMs = Int(AuditLimits.disorderMsMax) + 1_000
    guard first.beginsFile, let earliest = Self.moved(first.time, byMs: -slackMs - Int(AuditLimits.pollSummaryMs)),
      let latest = Self.moved(last.time, byMs: slackMs)
    else { return true }
    return overlaps(earliest, latest)
  }

  private func overlaps(_ earliest: String, _ latest: String) -> Bool {
    latest >= since ?? "" && before.map { earliest < $0 } ?? true
  }

  /// Drops the milliseconds of `time`.
  private static func moved(_ time: String, byMs ms: Int) -> String? {
    let numbers = time.split { !$0.isNumber }.compactMap { Int32($0) }
    guard numbers.count == 7, time.count == 24 else { return nil }
    var parts = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (numbers[0] - 1_900, numbers[1] - 1, numbers[2])
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (numbers[3], numbers[4], numbers[5])
    return Timestamps.label(UInt64(clamping: timegm(&parts) * 1_000 + ms)) + "Z"
  }
}
