import Testing

@testable import Drills
@testable import Restoring

struct RestoreFindingTests {
  /// A step each second: a put of `a`, a put of `b`, then a transaction that puts `c` and deletes `a`.
  private func violations(_ found: [String: Int], atSecond: Int) -> [String] {
    let steps: [KnownHistory.Step] = [(["a"], []), (["b"], []), (["c"], ["a"])].enumerated().map { place, step in
      let time: BackupTime = BackupTime(milliseconds: (place + 1) * 1_000)
      return KnownHistory.Step(puts: step.0, deletes: step.1, sentAt: time, acknowledgedAt: time)
    }
    return RestoreFinding(
      found, [KnownHistory.Writer(keys: ["a", "b", "c"], steps: steps)], at: BackupTime(milliseconds: atSecond * 1_000),
      lagMsMax: 1_000, mayBeLater: false
    ).violations
  }

  @Test func aRecentMomentOfTheHistoryIsRight() {
    #expect(violations(["a": 1, "b": 2], atSecond: 3) == [])
    #expect(violations(["b": 2, "c": 3], atSecond: 9) == [])
  }

  @Test(arguments: [
    (["a": 1, "b": 2, "c": 3], 3, "match no moment"), (["b": 2], 2, "match no moment"),
    (["b": 2, "c": 3], 2, "from after the moment"), (["a": 1], 4, "lacks writes"), (["x": 1], 1, "nobody wrote"),
  ])
  func anythingElseIsWrong(found: [String: Int], second: Int, part: String) {
    #expect(violations(found, atSecond: second).first?.contains(part) == true)
  }
}
