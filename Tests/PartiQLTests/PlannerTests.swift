import Environment
import Expressions
import Items
import PartiQL
import Testing

private struct Row: Equatable {
  static let sortKeys = ["a", "aa", "ab", "b", "ba", "c"]
  static let all: [Row] = (0..<18).map { (n: Int) in Row(pk: n / 6, sk: sortKeys[n % 6], x: n % 4 == 3 ? nil : n % 4) }

  let pk: Int
  let sk: String
  let x: Int?

  func passes(_ filter: Condition?) -> Bool {
    var attributes: [String: AttributeValue] = ["pk": number(pk), "sk": .text(sk)]
    attributes["x"] = x.map(number)
    return filter?.evaluate(item(attributes)) ?? true
  }

  func isIn(_ range: SortCondition) -> Bool {
    var bounds: [String] = []
    for case .string(let bytes) in range.operands { bounds.append(String(decoding: bytes, as: UTF8.self)) }
    switch range {
    case .equal: return sk == bounds[0]
    case .less: return sk < bounds[0]
    case .lessOrEqual: return sk <= bounds[0]
    case .greater: return sk > bounds[0]
    case .greaterOrEqual: return sk >= bounds[0]
    case .between: return bounds[0] <= sk && sk <= bounds[1]
    case .beginsWith: return sk.hasPrefix(bounds[0])
    }
  }
}

/// The model: a text, and its meaning as plain Swift.
private struct Clause {
  let text: String
  let holds: (Row) -> Bool

  func and(_ other: Clause) -> Clause { Clause(text: "\(text) AND \(other.text)") { holds($0) && other.holds($0) } }
  func or(_ other: Clause) -> Clause { Clause(text: "(\(text) OR \(other.text))") { holds($0) || other.holds($0) } }
  var negated: Clause { Clause(text: "NOT (\(text))") { !holds($0) } }
}

extension SeededRandom {
  fileprivate mutating func clause(depth: Int) -> Clause {
    switch depth == 0 ? 0 : below(8) {
    case 0, 1: return term()
    case 2: return clause(depth: depth - 1).negated
    case 3: return partition().and(clause(depth: depth - 1))
    case 4: return clause(depth: depth - 1).and(clause(depth: depth - 1))
    default: return clause(depth: depth - 1).or(clause(depth: depth - 1))
    }
  }

  fileprivate mutating func partition() -> Clause {
    let (one, other) = (Int(below(4)), Int(below(4)))
    if one == other || chance(1, in: 2) { return Clause(text: "pk = \(one)") { $0.pk == one } }
    return Clause(text: "pk IN [\(one), \(other)]") { $0.pk == one || $0.pk == other }
  }

  private mutating func term() -> Clause {
    let (one, other, n) = (Row.sortKeys[Int(below(6))], Row.sortKeys[Int(below(6))], Int(below(3)))
    let (low, high) = (min(one, other), max(one, other))
    switch below(13) {
    case 0: return Clause(text: "sk = '\(one)'") { $0.sk == one }
    case 1: return Clause(text: "sk < '\(one)'") { $0.sk < one }
    case 2: return Clause(text: "'\(one)' >= sk") { $0.sk <= one }
    case 3: return Clause(text: "'\(one)' < sk") { $0.sk > one }
    case 4: return Clause(text: "sk >= '\(one)'") { $0.sk >= one }
    case 5: return Clause(text: "sk != '\(one)'") { $0.sk != one }
    case 6: return Clause(text: "sk BETWEEN '\(low)' AND '\(high)'") { (low...high).contains($0.sk) }
    case 7: return Clause(text: "begins_with(sk, '\(one)')") { $0.sk.hasPrefix(one) }
    case 8: return Clause(text: "sk IN ('\(one)', '\(other)')") { $0.sk == one || $0.sk == other }
    case 9: return Clause(text: "x = \(n)") { $0.x == n }
    case 10: return Clause(text: "x IS NOT MISSING") { $0.x != nil }
    case 11: return Clause(text: "pk > \(n)") { $0.pk > n }
    default: return partition()
    }
  }
}

@Suite struct PlannerTests {
  private static let refusedPlans = ["Overlapping", "Filter Expression can only", "Too many decomposed"]

  private func rows(_ plan: ReadPlan) -> [Row] {
    switch plan {
    case .scan(let filter): return Row.all.filter { $0.passes(filter) }
    case .keys(let reads, let reverse):
      return reads.flatMap { (read: KeyRead) -> [Row] in
        let partition = Row.all.filter { number($0.pk) == read.partition }
        let found = partition.filter { read.ranges.allSatisfy($0.isIn) && $0.passes(read.filter) }
        return reverse ? found.reversed() : found
      }
    }
  }

  @Test func plannedReadsSelectWhatWhereSelectsOnceAndInOrder() throws {
    var (scans, keyed, ordered) = (0, 0, 0)
    for seed in UInt64(1)...6_000 {
      var random = SeededRandom(seed: seed)
      let clause = seed % 4 == 0 ? random.clause(depth: 3) : random.partition().and(random.clause(depth: 2))
      let select = "SELECT * FROM t WHERE \(clause.text)"
      if let text = refusal(select), Self.refusedPlans.contains(where: text.hasPrefix) { continue }
      let expected = Row.all.filter(clause.holds)
      let planned = try plan(where: clause.text)
      try #require(rows(planned) == expected, "seed \(seed): \(clause.text)")
      guard case .keys = planned else {
        try #require(seed % 4 == 0, "scans although it names partitions: \(clause.text)")
        scans += 1
        continue
      }
      keyed += 1
      // DynamoDB scans for some of these, and so refuses to order them.
      if refusal("\(select) ORDER BY pk")?.contains("non-optional hash key") == true { continue }
      ordered += 1
      let descending = try plan(where: "\(clause.text) ORDER BY pk DESC, sk DESC")
      try #require(rows(descending) == Array(expected.reversed()), "seed \(seed): \(clause.text)")
    }
    #expect(scans > 600)
    #expect(keyed > 3_000)
    #expect(ordered > 700)
  }

  @Test(arguments: [
    ("pk IN [1, 2] AND sk IN ['a', 'b', 'c']", 6), ("pk = 1 AND (x = 1 OR x = 2)", 1),
    ("pk = 1 AND (sk < 'b' OR sk = 'b' OR sk > 'b')", 3), ("pk = 1 OR x = 1", 0), ("NOT pk = 1", 0),
  ])
  func eachBranchIsOneRead(clause: String, expected: Int) throws {
    var count = 0
    if case .keys(let reads, _) = try plan(where: clause) { count = reads.count }
    #expect(count == expected)
  }

  @Test func branchesThatMultiplyAreRefusedBeforeTheyAreListed() {
    let text = "SELECT * FROM t WHERE pk = 1" + String(repeating: " AND (sk = 'a' OR x = 1)", count: 70)
    #expect(refusal(text)?.hasPrefix("Too many decomposed") == true)
  }

  @Test func fiftyPartitionsAreTheLimit() {
    #expect(refusal("SELECT * FROM t WHERE pk IN \(Array(1...50))") == nil)
    #expect(refusal("SELECT * FROM t WHERE pk IN \(Array(1...51))")?.hasPrefix("Too many decomposed") == true)
  }
}
