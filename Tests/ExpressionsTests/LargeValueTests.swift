internal import Bytes
internal import Expressions
internal import Glibc
internal import Items
internal import Testing

/// Many operands on large values must not cost one pass each: a node evaluates them on its event loop.
@Suite struct LargeValueTests {
  /// The values `…2` differ from their namesakes at the very end. The values `…3` are equal to them, in other storage.
  private static func sample(count: Int) -> AttributeMap {
    func elements(last: String) -> AttributeValue { .list(Array(repeating: .null, count: count) + [text(last)]) }
    func long(last: String) -> AttributeValue { text(String(repeating: "x", count: 4 * count) + last) }
    return item([
      "l": elements(last: "s"), "l2": elements(last: "z"), "l3": elements(last: "s"),
      "s": long(last: "a"), "s2": long(last: "b"), "s3": long(last: "a"),
      "ll": list(elements(last: "z"), long(last: "a")), "ss": texts("a", "c", "s"), "ns": numbers("-1", "1", "10"),
    ])
  }

  /// Processor time, so that a busy machine does not count.
  private static func leastWork(_ body: () -> Void) -> Int {
    func nowNs() -> Int {
      var time: timespec = timespec()
      clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
      return time.tv_sec * 1_000_000_000 + time.tv_nsec
    }
    var least: Int = .max
    for _ in 0..<3 {
      let start: Int = nowNs()
      body()
      least = min(least, nowNs() - start)
    }
    return least
  }

  private static func repeated(_ term: String, times: Int) throws -> Condition {
    try Parse.condition(Array(repeating: term, count: times).joined(separator: " OR "))
  }

  @Test(arguments: [
    "contains(l, :t)", "contains(ll, l)", "l = l2", "l IN (l2, l2)", "s > s2", "begins_with(s, s2)", "size(s) = :n",
  ])
  func furtherTermsOnALargeValueCostLittle(term: String) throws {
    let large: AttributeMap = Self.sample(count: 100_000)
    let few: Condition = try Self.repeated(term, times: 4)
    let many: Condition = try Self.repeated(term, times: 100)
    let workOfFew: Int = Self.leastWork { #expect(!few.evaluate(large)) }
    let workOfMany: Int = Self.leastWork { #expect(!many.evaluate(large)) }
    #expect(workOfMany < 10 * workOfFew)
  }

  /// `:l` and `:s` equal `l2` and `s2` of the sample.
  private static func literals(count: Int) throws -> ExpressionContext {
    let other: AttributeMap = sample(count: count)
    let (elements, long): (AttributeValue?, AttributeValue?) = (other[Array("l2".utf8)], other[Array("s2".utf8)])
    return try context(values: [":l": elements ?? .null, ":s": long ?? .null, ":n": number("1")])
  }

  private static func received(_ condition: Condition) throws -> Condition {
    var reader: ByteReader = ByteReader(encoded { condition.encode(into: &$0) })
    let copy: Condition = try Condition(from: &reader)
    try reader.finish()
    return copy
  }

  @Test(arguments: ["contains(:l, ss)", "contains(l, :l)", "l = :l", "s > :s", "begins_with(s, :s)", "size(:s) = :n"])
  func furtherTermsOnALargeLiteralCostLittle(term: String) throws {
    let large: AttributeMap = Self.sample(count: 10_000)
    func work(times: Int) throws -> Int {
      let terms: String = Array(repeating: term, count: times).joined(separator: " OR ")
      let condition: Condition = try Self.received(Parse.condition(terms, Self.literals(count: 10_000)))
      return Self.leastWork { #expect(!condition.evaluate(large)) }
    }
    let (few, many): (Int, Int) = (try work(times: 5), try work(times: 100))
    // Each term has a small cost of its own.
    #expect(many < 10 * few + 1_000_000)
  }

  @Test func rememberedAnswersOnLiteralsEqualDirectOnes() throws {
    let terms: [String] = [
      "l2 = :l", "l <> :l", "s < :s", "s2 <= :s", "NOT s2 < :s", "contains(ll, :l)", "NOT contains(ll, :s)",
      "contains(:l, l2[1000])", "NOT contains(:l, l[1000])", "begins_with(s2, :s)", "NOT begins_with(s, :s)",
      "size(:s) = size(s)",
    ]
    let sent: Condition = try Parse.condition((terms + terms).joined(separator: " AND "), Self.literals(count: 1_000))
    let condition: Condition = try Self.received(sent)
    #expect(condition == sent)
    #expect(condition.evaluate(Self.sample(count: 1_000)))
    #expect(!condition.isCheap)
    #expect(try Self.repeated("a = :s", times: 20).isCheap)
    #expect(try !Self.repeated("a = :s", times: 100).isCheap)
  }

  @Test func literalsCountAsCopiesOfAnUpdate() throws {
    let actions: String = (0..<50).map { "a\($0) = :l" }.joined(separator: ", ")
    let update: UpdateExpression = try Parse.update("SET " + actions, Self.literals(count: 20_000))
    #expect(throws: UpdateError.self) { _ = try update.apply(to: AttributeMap()).count }
  }

  private static let truths: [(term: String, holds: Bool)] = [
    ("contains(l, :s)", true), ("contains(l, :t)", false), ("contains(l2, :s)", false), ("contains(l, :null)", true),
    ("contains(ll, l2)", true), ("contains(ll, l)", false), ("contains(ll, s3)", true), ("contains(ll, s2)", false),
    ("l = l3", true), ("l = l2", false), ("l <> l2", true), ("l <> l3", false), ("s = s3", true), ("s = l", false),
    ("l IN (l2, s, l3)", true), ("l IN (l2, s)", false), ("s < s2", true), ("s2 < s", false), ("s >= s2", false),
    ("s BETWEEN s3 AND s2", true), ("s2 BETWEEN s AND s3", false), ("l <= l3", false),
    ("begins_with(s, s3)", true), ("begins_with(s, s2)", false), ("contains(s, s3)", true), ("contains(s2, s)", false),
    ("size(s) = size(s2)", true), ("size(s) = size(l)", false),
    ("contains(ss, :s)", true), ("contains(ss, :t)", false), ("contains(ss, :S)", false),
    ("contains(ns, :n)", true), ("contains(ns, :m)", false),
  ]

  @Test func rememberedAnswersEqualDirectOnes() throws {
    let large: AttributeMap = Self.sample(count: 100)
    let terms: [String] = Self.truths.map { $0.holds ? $0.term : "NOT \($0.term)" }
    for term in terms { #expect(try Parse.condition(term).evaluate(large), "\(term)") }
    for order in [terms + terms, terms.reversed() + terms] {
      #expect(try Parse.condition(order.joined(separator: " AND ")).evaluate(large))
    }
  }

  @Test(arguments: ["l", "s", "list_append(l, l2)", "if_not_exists(l, :n)", "if_not_exists(gone, l)"])
  func anUpdateIsRefusedBeforeItCopiesTooMuch(value: String) throws {
    let update: UpdateExpression = try Parse.update(
      "SET " + (0..<50).map { "a\($0) = \(value)" }.joined(separator: ", "))
    let error: UpdateError? = #expect(throws: UpdateError.self) {
      _ = try update.apply(to: Self.sample(count: 20_000)).count
    }
    #expect(error?.message == "Item size to update has exceeded the maximum allowed size")
  }

  @Test func anUpdateMayMoveAWholeItem() throws {
    let whole: AttributeValue = text(String(repeating: "x", count: 409_000))
    let update: UpdateExpression = try Parse.update(
      "SET b = a, c = if_not_exists(c, a), d = if_not_exists(c, a) REMOVE a")
    let moved: AttributeMap = try update.apply(to: item(["a": whole, "c": .null]))
    #expect(moved == item(["b": whole, "c": .null, "d": .null]))
  }
}
