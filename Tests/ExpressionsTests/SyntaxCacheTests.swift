import Items
import Testing

@testable import Expressions

@Suite struct SyntaxCacheTests {
  @Test func aKnownTextTakesTheSubstitutionsOfEachRequest() throws {
    let cache = SyntaxCache()
    for name in ["a", "b"] {
      let given = try context(names: ["#n": name], values: [":v": text(name)])
      var used = given
      let update = try UpdateExpression.parse(Array("SET #n = (:v)".utf8), context: &used, cache: cache)
      #expect(try update == Parse.update("SET \(name) = :v", given))
      try used.checkAllUsed()
      let condition = try Condition.parse(Array("#n = :v".utf8), role: .condition, context: &used, cache: cache)
      #expect(try condition == Parse.condition("\(name) = :v", given))
      let projection = try Projection.parse(Array("#n".utf8), context: &used, cache: cache)
      #expect(try projection == Parse.projection(name))
    }
  }

  @Test(arguments: ["a = ", "abort = :s", "a[9999999999] = :s", "a = :missing", "a = a"])
  func anErrorNamesItsOwnParameterEachTime(expression: String) {
    let cache = SyntaxCache()
    func message(_ role: Condition.Role, _ cache: SyntaxCache?) -> String? {
      var substitutions = sampleContext()
      return refusal { () throws(ExpressionError) in
        try Condition.parse(Array(expression.utf8), role: role, context: &substitutions, cache: cache)
      }
    }
    for role in [Condition.Role.condition, .filter, .condition] {
      #expect(message(role, cache) != nil)
      #expect(message(role, cache) == message(role, nil))
    }
  }

  @Test func aTextIsParsedOnceUntilTheBoundIsPassed() throws {
    var table = SyntaxTable<Int>()
    var parses = 0
    func parseNumber(of byte: UInt8, count: Int) throws -> Int {
      try table.syntax(of: Array(repeating: byte, count: count)) { _ in
        parses += 1
        return parses
      }
    }
    let half = ExpressionLimits.cachedBytesMax / 2
    let numbers = try [(1, half), (2, half), (1, half), (3, 1), (1, half), (3, 1)].map(parseNumber)
    #expect(numbers == [1, 2, 1, 3, 4, 3])
  }
}
