import DataAPI
import Dates
import Items

extension JSONValue {
  static func of(timeMs: UInt64) -> JSONValue { .text(CalendarTime(ms: timeMs).preciseISO) }

  static func of(texts: [String: String]) -> JSONValue {
    .object(texts.sorted { $0.key < $1.key }.map { Member(name: Array($0.key.utf8), value: .text($0.value)) })
  }
}
