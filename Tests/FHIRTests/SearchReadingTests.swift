import FHIRModel
import Testing

@testable import FHIRSearch

struct SearchReadingTests {
  @Test func aBadParameterIsRefusedByNameAndWithoutItsValue() throws {
    for rule in try RuleCase.all(in: "bad-searches") {
      let parts = rule.given.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
      func query(isLenient: Bool) throws -> SearchQuery {
        try SearchQuery(
          type: "Observation", parameters: [(parts[0], parts[1])], base: "http://localhost", isLenient: isLenient)
      }
      let refusal = try #require(throws: FHIRRefusal.self, "\(rule.given)") { try query(isLenient: false) }
      #expect(refusal.status == 400, "\(rule.given)")
      #expect(refusal.description.contains("'\(parts[0])'"))
      #expect(!refusal.description.contains("secret"))
      if rule.expected == "ignored" {
        let warnings = try query(isLenient: true).options.warnings.map(\.text)
        #expect(warnings == ["\(refusal.description) It was ignored."])
      } else {
        let lenient = #expect(throws: FHIRRefusal.self, "\(rule.given)") { try query(isLenient: true) }
        #expect(lenient?.issues == refusal.issues)
      }
    }
  }
}
