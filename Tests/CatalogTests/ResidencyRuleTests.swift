import Testing

@testable import Catalog

struct ResidencyRuleTests {
  /// Every rule for `eu` about the attributes `a` and `b`, and no rule.
  private static var all: [Residency?] {
    let choices: [Residency.Treatment?] = [nil, .keep, .drop, .mask]
    var found: [Residency?] = [nil]
    for otherwise: Residency.Treatment in [.keep, .drop] {
      for first in choices {
        for second in choices {
          let named: [Residency.Attribute] = zip(["a", "b"], [first, second]).compactMap { name, treatment in
            treatment.map { Residency.Attribute(name: Array(name.utf8), treatment: $0) }
          }
          if named.isEmpty && otherwise == .keep { continue }
          found.append(Residency(rules: [Residency.Rule(region: "eu", otherwise: otherwise, attributes: named)]))
        }
      }
    }
    return found
  }

  /// The model asks for each attribute whether it is withheld.
  private func withheld(_ rules: Residency?) -> Set<String> {
    Set(["a", "b", "c"].filter { rules?.rule(for: "eu")?.treatment(of: Array($0.utf8)) ?? .keep != .keep })
  }

  @Test func rulesAreLoosenedIfAReplicaWouldGetMore() {
    for old in Self.all {
      for new in Self.all {
        let getsMore: Bool = !withheld(old).isSubset(of: withheld(new))
        #expect(ReplicationSettings(region: "us", others: ["eu"], residency: old).isLoosened(by: new) == getsMore)
        #expect(ReplicationSettings(region: "eu", others: ["us"], residency: old).isLoosened(by: new) == getsMore)
        #expect(!ReplicationSettings(region: "us", others: ["ap"], residency: old).isLoosened(by: new))
      }
    }
  }
}
