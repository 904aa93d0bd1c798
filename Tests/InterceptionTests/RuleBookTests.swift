import Environment
import Settings
import Testing

@testable import Interception

func rule(_ text: String) throws -> ErrorRule { try ErrorRule(parsing: text, file: "rule") }

func instant(ms: UInt64) -> Instant { Instant(nanoseconds: ms * 1_000_000) }

@Suite struct RuleBookTests {
  private func book(_ name: String, life: UInt64) -> RuleBook { RuleBook(life: .init(name: name, number: life)) }

  @Test func aSeedRepeatsItsChoiceAndKeepsTheShare() throws {
    func picks(seed: Int, life: UInt64) throws -> [Int] {
      var book = book("c1", life: life)
      _ = book.add(try rule("{share: 0.1, seed: \(seed)}"), id: "a", at: .zero)
      return (0..<10_000).filter { _ in book.draw("a", at: .zero) != nil }
    }
    let first = try picks(seed: 7, life: 1)
    #expect((900...1_100).contains(first.count))
    #expect(try picks(seed: 7, life: 2) == first)
    #expect(try picks(seed: 8, life: 1) != first)
  }

  /// The model is a counter. Coordinators grant, merge and restart in any order.
  @Test func aRuleGrantsExactlyItsCallsUntilItsOwnerRestarts() throws {
    for seed in 0..<UInt64(100) {
      var random = SeededRandom(seed: seed)
      var books = (0..<3).map { book("c\($0)", life: UInt64($0)) }
      _ = books[0].add(try rule("{calls: 3}"), id: "a", at: .zero)
      var left = 3
      for step in 10..<UInt64(60) {
        let at = Int(random.below(3))
        switch random.below(12) {
        case 0:
          books[at] = book("c\(at)", life: step)
          if at == 0 { left = 0 }
        case 1...5: try books[at].merge(books[Int(random.below(3))].encoded(at: .zero), at: .zero)
        default:
          let isGranted = books[at].grant("a", at: .zero)
          #expect(isGranted == (at == 0 && left > 0))
          if isGranted { left -= 1 }
        }
        #expect(books[0].inForce(at: .zero).isEmpty == (left == 0))
      }
    }
  }

  @Test func aPeerGetsOnlyTheTimeThatIsLeft() throws {
    var (first, second) = (book("c1", life: 1), book("c2", life: 2))
    _ = first.add(try rule("{durationMs: 1000}"), id: "a", at: .zero)
    try second.merge(first.encoded(at: instant(ms: 600)), at: instant(ms: 50_000))
    #expect(second.inForce(at: instant(ms: 50_399)).count == 1)
    #expect(second.inForce(at: instant(ms: 50_401)).isEmpty)
  }

  @Test func aLateMessageDoesNotBringBackAHealedRule() throws {
    var book = book("c1", life: 1)
    _ = book.add(try rule("{accessKey: one}"), id: "a", at: .zero)
    _ = book.add(try rule("{accessKey: two}"), id: "b", at: .zero)
    let late = book.encoded(at: .zero)
    _ = book.heal(id: nil, accessKey: "one")
    try book.merge(late, at: .zero)
    #expect(book.entries.map(\.id) == ["b"])
    for length in 0..<late.count {
      #expect(throws: (any Error).self) { try book.merge(Array(late.prefix(length)), at: .zero) }
    }
  }

  @Test func onlyEndedRulesMakeRoom() throws {
    var book = book("c1", life: 1)
    let any = try rule("{}")
    for number in 0...InterceptionLimits.rulesMax { _ = book.add(any, id: "\(number)", at: .zero) }
    #expect(book.entries.count == InterceptionLimits.rulesMax)
    book.end("7")
    _ = book.add(any, id: "a", at: .zero)
    #expect(book.entries.last?.id == "a" && !book.entries.contains { $0.id == "7" })
  }

  @Test(arguments: [
    "{error: delay, delayMs: 5, operation: 'Query, Scan', share: 0.00001, calls: 2, durationMs: 9, seed: 0}",
    "{error: error-after, attempts: 2}",
    #"{error: partial-batch, itemShare: 1, table: abc, region: r, keyPrefix: "\"\\\n😀", accessKey: "null"}"#,
  ])
  func aRuleIsReadBackFromItsJSON(text: String) throws { #expect(try rule(rule(text).json) == rule(text)) }
}
