import Expressions
import Items
import PartiQL

let keys = SourceKeys(
  partition: QueryKey(name: Array("pk".utf8), type: .number), sort: QueryKey(name: Array("sk".utf8), type: .string))

func parse(_ text: String, _ parameters: [AttributeValue] = []) throws(StatementError) -> PartiQLStatement {
  try PartiQLStatement.parse(Array(text.utf8), parameters: parameters)
}

func plan(where clause: String) throws(StatementError) -> ReadPlan {
  try ReadPlan(parse("SELECT * FROM t WHERE \(clause)"), keys)
}

/// Why parsing or planning refuses the statement.
func refusal(_ text: String, _ parameters: [AttributeValue] = []) -> String? {
  do throws(StatementError) {
    let statement = try PartiQLStatement.parse(Array(text.utf8), parameters: parameters)
    if statement.isSelect {
      _ = try ReadPlan(statement, keys)
    } else {
      try keys.check(ItemPlan(statement, keys, operation: "ExecuteStatement").keyed)
    }
    return nil
  } catch {
    return error.message
  }
}

func number(_ value: Int) -> AttributeValue { .number(Number(value)) }

func item(_ attributes: [String: AttributeValue]) -> AttributeMap {
  AttributeMap(attributes.map { AttributeMap.Element(name: Array($0.key.utf8), value: $0.value) })
}
