import Expressions
import Items
import Testing

@testable import CallAnalysis

/// The model applies each update twice to several items. A repeat that passes its condition must never be called impossible.
struct RepeatProtectionTests {
  private static let values: String =
    #"{":z":{"N":"0"},":n":{"N":"1"},":x":{"S":"x"},":l":{"L":[{"N":"1"}]},":s":{"SS":["x"]},":m":{"M":{"v":{"N":"1"}}}}"#
  private static let updates: [String] = [
    "SET v = :n", "SET v = :z", "SET v = if_not_exists(v, :n)", "SET v = w", "SET v = v + if_not_exists(w, :n)",
    "SET v = v + :n", "ADD v :n", "ADD v :z", "REMOVE v", "SET m = :m", "SET m.v = :n, m.w = :z", "ADD m.v :n",
    "REMOVE m.v", "ADD s :s", "DELETE s :s", "SET l = list_append(l, :l)", "SET l[9] = :n", "REMOVE l[0]",
  ]
  private static let conditions: [String] = [
    "v = :n", "v = :z", "v < :n", "v <> :n", "v IN (:n, :z)", "v = w", "attribute_exists(v)", "attribute_not_exists(v)",
    "attribute_not_exists(v) OR v = :n", "attribute_not_exists(v) OR v = :z", "v = :z OR v = :n",
    "attribute_not_exists(w) OR v = :n", "m.v = :n", "m.v < m.x", "attribute_exists(m)", "attribute_exists(m.v)",
    "attribute_not_exists(m.x)", "attribute_not_exists(m.v) OR m.v = :n", "NOT contains(s, :x)", "size(s) <> :n",
    "attribute_not_exists(s)", "attribute_exists(s)", "l[0] = :n", "attribute_exists(l[0])",
    "attribute_not_exists(l[9])",
  ]
  private static let items: [String] = [
    "{}", #"{"v":{"N":"0"},"w":{"N":"0"},"m":{"M":{}},"l":{"L":[]},"s":{"SS":["a","b"]}}"#,
    #"{"v":{"N":"1"},"w":{"N":"1"},"m":{"M":{"v":{"N":"1"},"x":{"N":"9"}}},"l":{"L":[{"N":"1"},{"N":"1"}]}}"#,
    #"{"v":{"N":"1"},"w":{"N":"0"},"s":{"SS":["x","y"]}}"#, #"{"v":{"N":"0"}}"#,
  ]

  private func map(_ text: String) throws -> AttributeMap {
    try #require(try JSONValue(parsing: Array(text.utf8)).attributeMap)
  }

  @Test func noProofIsWrong() throws {
    let items: [AttributeMap] = try Self.items.map(map)
    var proofs: Int = 0
    for updateText in Self.updates {
      for conditionText in Self.conditions {
        var context: ExpressionContext = try ExpressionContext(names: nil, values: try map(Self.values))
        let update: UpdateExpression = try UpdateExpression.parse(Array(updateText.utf8), context: &context)
        let condition: Condition = try Condition.parse(Array(conditionText.utf8), role: .filter, context: &context)
        let effect: UpdateEffect = UpdateEffect(update)
        guard ConditionTerm.all(of: condition).contains(where: { effect.surelyFalsifies($0) { _ in false } }) else {
          continue
        }
        proofs += 1
        let passesTwice: Bool = items.contains {
          condition.evaluate($0) && (try? update.apply(to: $0)).map(condition.evaluate) == true
        }
        #expect(!passesTwice, "\(updateText) if \(conditionText)")
      }
    }
    #expect(proofs > 20)
  }
}
