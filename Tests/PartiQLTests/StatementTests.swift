import Bytes
import Environment
import Expressions
import Items
import PartiQL
import Testing

@Suite struct StatementTests {
  @Test func literalsAndParametersBecomeAnItem() throws {
    let statement = try parse(
      "insert into \"a.b\" value {'s': 'it''s ?', /* ? */ 'l': [-.5e1, NULL, {'b': true}], 'n': <<2, 1>>, 'p': ?}; -- ?",
      [.bool(true)])
    let list = AttributeValue.list([number(-5), .null, .map(item(["b": .bool(true)]))])
    let expected = item(["s": .text("it's ?"), "l": list, "n": .numberSet([Number(1), Number(2)]), "p": .bool(true)])
    #expect(statement.table == "a.b")
    #expect(try ItemPlan(statement, keys, operation: "").keyed == expected)
  }

  @Test func columnsAreNamedAfterTheEndOfTheirPath() throws {
    let stored = item(["m": .map(item(["a": number(1), "l": .list([number(2)])])), "z": .null])
    let row = try parse("SELECT m['a'], m.l[0], absent FROM t").columns.apply(to: stored)
    #expect(row == item(["a": number(1), "l[0]": number(2)]))
  }

  private static let refusals: [(String, String)] = [
    ("SELECT * FROM t WHERE", "Unexpected term"),
    ("SELECT * FROM t WHERE pk = 1 x", "Unexpected token after expression"),
    ("SELECT * FROM t WHERE pk = 'open", "can't be processed: "),
    ("SELECT * FROM t WHERE pk = ?", "parameters in request and statement don't match."),
    ("SELECT * FROM t LIMIT 1", "Unsupported clause: LIMIT at 1:23:1"),
    ("SELECT a", "Expected FROM after SELECT list"),
    ("SELECT * FROM t; SELECT", "(Only one query is allowed.)"),
    ("SELECT * FROM t WHERE a = MISSING", "compared using IS operator"),
    ("SELECT * FROM t ORDER BY sk", "in the statement when using ORDER BY clause."),
    ("SELECT * FROM t WHERE a = 1 ORDER BY sk", "in WHERE clause when using ORDER BY clause."),
    ("DROP TABLE t", "Unsupported operation: DropTable"),
    ("INSERT INTO t", "Unexpected term"),
    ("INSERT INTO t VALUE {'a': 1", "Expected RIGHT_CURLY"),
    ("INSERT INTO t VALUE {'a': <<1, 'b'>>}", "numbers or strings in bags"),
    ("INSERT INTO t.i VALUE {'a': 1}", "in data manipulation statements at 1:13:1"),
    ("UPDATE t SET a = a * 2", "in Update Expression. Operator: *"),
    ("SELECT * FROM t u", "Aliasing is not supported"),
    ("SELECT * FROM t\nWHERE 'é' = upper(a)", "Unrecognized function: upper at 2:13:5"),
    ("SELECT * FROM t WHERE a < true", "operator or function: <, operand type: BOOL"),
    ("SELECT * FROM t WHERE pk = 'a' AND sk = 1", "its data type in table's schema: Key sk"),
    ("UPDATE t SET a = size(b)", "not allowed in an update expression; function: size"),
    ("UPDATE t SET a = size(b) WHERE a + 1 = 2", "Unsupported operator in Condition Expression. Operator: +"),
    ("SELECT * FROM t WHERE pk = 1 AND (sk <= 'b' OR sk >= 'b')", "not supported in where clause"),
    ("SELECT * FROM t WHERE pk = 1 ORDER BY x", "x in ORDER BY clause must be part of the primary key"),
    ("INSERT INTO t VALUE {'a': {'b': [1, 1e126]}}", "supported range under root.b[1]"),
    ("INSERT INTO t VALUE {'a': 1, 'a': 2}", "Duplicate keys in tuple. Key: a under root at 1:30:3"),
    ("INSERT INTO t VALUE {'pk': 1}", "should be present in the item: Key sk"),
    ("UPDATE t SET a = set_add(b, <<1>>)", "must equal the assignment value at 1:18:7"),
    ("UPDATE t SET a = 1 REMOVE a.b", "path one: [a], path two: [a, b]"),
    ("DELETE FROM t WHERE pk = 1 AND sk = 'a' OR x = 1", "mandatory equality on all key attributes"),
    ("DELETE FROM t WHERE pk = 1 AND sk = 'a' AND pk = 2", "Update/Insert/Delete are supported"),
    ("INSERT INTO t VALUE {'a': 1} RETURNING ALL OLD *", "not supported in INSERT"),
    ("INSERT INTO t VALUES {'a': 1}", "for row value constructor"),
    ("INSERT INTO t VALUES (1, 2), (3, 4)", "VALUE item\" instead"),
    ("INSERT INTO t VALUE [1]", "for insert statement. at 1:21:1"),
    ("INSERT INTO t VALUE {a: 1}", "Actual type: Id under root at 1:22:1"),
    ("INSERT INTO t VALUE {'a': b}", "type: b under key root at 1:27:1"),
    ("UPDATE t SET a = [b.c]", "type: Path under key root[0] at 1:19:1"),
    ("UPDATE t SET a = <<1, null>>", "in bags at 1:23:4"),
    ("UPDATE t SET a = <<5, 5.0>>", "duplicates! under root"),
    ("UPDATE t SET a[-2] = 1", "index: [-2] at 1:17:1"),
    ("UPDATE t SET a = -b", "function: -, number of operands: 1"),
    ("UPDATE t SET a = max(b)", "token in expression: max at 1:18:3"),
    ("UPDATE t SET a = 1 RETURNING *", "in each returning element."),
    ("DELETE t", "Expected FROM after DELETE"),
    ("SELECT FROM t", "keyword 'from' in a select list."),
    ("SELECT * FROM 1", "Unexpected from source"),
    ("SELECT * FROM t WHERE a", "resolves to a boolean"),
    ("SELECT * FROM t WHERE a OR b = 1", "must be Expressions"),
    ("SELECT * FROM t WHERE NOT a", "a Type or Expression"),
    ("SELECT * FROM t WHERE a BETWEEN 1", "Expected AND keyword"),
    ("SELECT * FROM t WHERE desc = 1", "Unexpected term"),
    ("SELECT * FROM t WHERE a IS CHAR VARYING(2)", "TUPLE, LIST] at 1:23:1"),
    ("SELECT * FROM t WHERE sk[0] = 1", "not allowed: Key sk"),
    ("SELECT * FROM t WHERE pk IN [1, 2] ORDER BY sk", "condition specified in WHERE clause."),
    ("t", "Unsupported operation: Id"),
    ("a = 1", "ExecuteTransaction write requests."),
  ]

  @Test func refusalsSayWhatIsWrong() {
    for (text, ending) in Self.refusals { #expect(refusal(text)?.hasSuffix(ending) == true, "\(text)") }
  }

  private static let mistakes: [(String, String)] = [
    ("SELECT * FROM t WHERE a = [1, {'b': ?}]", "Parameter under key root[1].b at 1:37:1"),
    ("SELECT * FROM t WHERE a = <<?>>", "in bags at 1:29:1"),
    ("UPDATE t REMOVE a, b WHERE pk = 1 AND sk = 'a'", "Unexpected token after expression"),
    ("DELETE FROM t WHERE pk IN [1] AND sk = 'a'", "on all key attributes"),
    ("SELECT * FROM t WHERE offset = 1", "Unexpected keyword"),
    ("SELECT * FROM t WHERE date = 1", "DATE, found SYMBOL"),
    ("SELECT * FROM t WHERE pk = 1 AND sk = a", "Primary key attribute: sk"),
    ("SELECT * FROM t WHERE pk = 1 AND sk <> 'a' ORDER BY sk", "when using ORDER BY clause."),
    ("SELECT * FROM t WHERE pk IN \(Array(1...30)) AND sk IN ['a', 'b']", "read operations for a given query."),
    ("SELECT * FROM t WHERE a = 1" + String(repeating: " OR a = 1", count: 150), "operator count: 301"),
  ]

  @Test func mistakesAreRefusedAlthoughTheirMeaningIsClear() {
    for (text, ending) in Self.mistakes {
      let parameters = text.contains("?") ? [number(1)] : []
      #expect(refusal(text, parameters)?.hasSuffix(ending) == true, "\(text)")
    }
  }

  @Test(arguments: [
    "INSERT INTO t VALUE {'pk': ?, 'sk': 'a'}", "SELECT m[k] FROM t WHERE pk IN [?, 2] AND a NOT IN (?, (1, 2))",
    "SELECT * FROM t WHERE pk = 1 AND NOT sk = 'a' AND NOT (a = 1 OR b = ?)", "SELECT * FROM t WHERE pk = a",
  ])
  func statementsCloseToThoseMistakesAreAccepted(text: String) {
    #expect(refusal(text, [number(1), number(1)]) == nil)
  }

  @Test(arguments: ["(", "NOT ", "[", "{'a':", "<<", "- ", "f(", "a[", "1+", "a="])
  func nestingIsBounded(opening: String) {
    let text = "SELECT * FROM t WHERE " + String(repeating: opening, count: 1_500) + "1"
    #expect(refusal(text) == "The statement has more than 100 levels of nesting")
  }

  private static let samples: [String] = [
    "SELECT a . b [ 0 ] , c FROM t . i WHERE pk IN [ 1 , 2 ] AND sk BETWEEN 'a' AND 'b' ORDER BY pk DESC",
    "SELECT * FROM t WHERE NOT ( size ( a ) > 1.5e3 OR b IS NOT NULL ) AND begins_with ( sk , 'é' ) = true",
    "INSERT INTO t VALUE { 'pk' : 1 , 'sk' : 'a' , 'l' : [ << 1 , - 2 >> , { } ] } /* c */ ;",
    "UPDATE t SET a = a + 1 , l = list_append ( l , [ 1 ] ) REMOVE b WHERE pk = 1 AND sk = 'a' RETURNING ALL NEW *",
    "FROM t WHERE pk = 1 AND sk = 'a' SET s = set_add ( s , << 'x' >> ) SET n = if_not_exists ( n , 0 )",
    "EXISTS ( SELECT * FROM t WHERE pk = 1 AND sk = 'a' AND attribute_type ( a , 'S' ) AND contains ( a , b ) )",
  ]

  @Test func mutatedStatementsAreRefusedOrReachShardsIntact() throws {
    let words = Self.samples.flatMap { $0.split(separator: " ") }
    var random = SeededRandom(seed: 7)
    var accepted = 0
    for round in 0..<6_000 {
      var parts = Self.samples[round % Self.samples.count].split(separator: " ")
      let place = Int(random.below(UInt64(parts.count)))
      let new = (0..<random.below(3)).map { _ in words[Int(random.below(UInt64(words.count)))] }
      parts.replaceSubrange(place..<min(parts.count, place + Int(random.below(3))), with: new)
      var bytes = Array(parts.joined(separator: " ").utf8)
      if random.chance(1, in: 4) { bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(random.below(256)) }
      if random.chance(1, in: 8) { bytes.removeLast(Int(random.below(UInt64(bytes.count)))) }
      guard let statement = try? PartiQLStatement.parse(bytes, parameters: []) else { continue }
      accepted += 1
      try checkEncodings(statement)
    }
    #expect((300..<3_000).contains(accepted))
  }

  private func checkEncodings(_ statement: PartiQLStatement) throws {
    var condition = (try? ItemPlan(statement, keys, operation: ""))?.condition
    if case .scan(let filter) = try? ReadPlan(statement, keys) { condition = condition ?? filter }
    var writer = ByteWriter()
    condition?.encode(into: &writer)
    if case .update(let update) = statement.action { update.encode(into: &writer) }
    var reader = ByteReader(writer.bytes)
    if let condition {
      let decoded = try Condition(from: &reader)
      #expect(decoded == condition)
    }
    if case .update(let update) = statement.action {
      let decoded = try UpdateExpression(from: &reader)
      #expect(decoded == update)
    }
  }
}
