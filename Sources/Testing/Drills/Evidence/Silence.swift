internal import History

/// The longest time in which one key gave no answer to anybody, by a load's history.
///
/// An attempt waits from its invocation until some attempt at the same key, itself or another one, returns well; the
/// longest such wait is the silence. So a key that nobody asked for is not silent, and one slow answer among others
/// that came is none.
///
/// Reads are no use to somebody who writes, nor writes to somebody who reads. So where one kind fails, its silence lasts until
/// that kind is answered again, and so does that of all keys together, whether attempts fail or wait.
struct Silence: Sendable, Equatable {
  enum Kind: String, Sendable, CaseIterable { case reads, writes }

  /// Nil: all keys.
  var key: String?
  /// Nil: whatever was asked.
  var kind: Kind?
  /// Nanoseconds on the history's clock.
  var from: Int64
  var to: Int64
  /// No answer came until the end of the history.
  var isOpen: Bool

  var milliseconds: Double { Double(to - from) / 1e6 }

  /// Who gave no answer.
  var subject: String {
    let keys = key.map { "key \($0)" } ?? "all keys"
    return kind.map { "\(keys), asked for \($0.rawValue)," } ?? keys
  }

  init(key: String?, kind: Kind? = nil, from: Int64, to: Int64, isOpen: Bool) {
    (self.key, self.kind, self.from, self.to, self.isOpen) = (key, kind, from, to, isOpen)
  }

  /// Nil for a history without attempts.
  static func longest(in history: [HistoryEntry]) -> Silence? {
    guard let end = history.map({ $0.returned ?? $0.invoked }).max() else { return nil }
    var keys: [String: [HistoryEntry]] = [:]
    for entry in history {
      for key in entry.keys { keys[key, default: []].append(entry) }
    }
    var longest: Silence?
    func note(_ key: String?, _ kind: Kind?, _ waiting: [HistoryEntry], _ asked: [HistoryEntry]) {
      guard let silence = longestOf(waiting, asked, end: end) else { return }
      guard silence.to - silence.from > longest.map({ $0.to - $0.from }) ?? -1 else { return }
      longest = Silence(key: key, kind: kind, from: silence.from, to: silence.to, isOpen: silence.isOpen)
    }
    for (key, entries) in keys.sorted(by: { $0.key < $1.key }) {
      note(key, nil, entries, entries)
      for kind in Kind.allCases {
        let asked = entries.filter { $0.kind == kind }
        note(key, kind, asked.filter { $0.outcome != .ok }, asked)
      }
    }
    for kind in Kind.allCases {
      let asked = history.filter { $0.kind == kind }
      note(nil, kind, asked, asked)
    }
    return longest
  }

  /// - Parameters:
  ///   - waiting: attempts that begin a silence.
  ///   - asked: attempts whose good answers end it.
  private static func longestOf(
    _ waiting: [HistoryEntry], _ asked: [HistoryEntry], end: Int64
  ) -> (from: Int64, to: Int64, isOpen: Bool)? {
    let answers = asked.filter { $0.outcome == .ok }.compactMap(\.returned).sorted()
    var longest: (from: Int64, to: Int64, isOpen: Bool)?
    var next = 0
    for invoked in waiting.map(\.invoked).sorted() {
      while next < answers.count, answers[next] < invoked { next += 1 }
      let answer = next < answers.count ? answers[next] : nil
      let to = answer ?? max(end, invoked)
      if to - invoked > longest.map({ $0.to - $0.from }) ?? -1 { longest = (invoked, to, answer == nil) }
    }
    return longest
  }
}

extension HistoryEntry {
  fileprivate var kind: Silence.Kind { operation == .get ? .reads : .writes }
}
