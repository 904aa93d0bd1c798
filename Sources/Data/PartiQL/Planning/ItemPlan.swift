public import Expressions
public import Items

/// The one item that a statement is about: every write has one, and so has a `SELECT` in a batch or transaction.
public struct ItemPlan: Sendable {
  /// The item of an `INSERT`, or else the key. Its types are not checked: transactions report them in another way.
  public private(set) var keyed: AttributeMap = AttributeMap()
  /// What must hold for a write to succeed.
  public private(set) var condition: Condition?

  /// - Parameter operation: the name of the API operation, for messages.
  public init(_ statement: PartiQLStatement, _ keys: SourceKeys, operation: String) throws(StatementError) {
    let anyKey: DocumentPath = DocumentPath(name: keys.partition.name)
    let rest: [Condition.Node]? = try takeKey(statement, keys)
    switch (statement.action, rest) {
    case (.insert(let item), _):
      keyed = item
      condition = Condition(.notExists(anyKey))
    case (.select, _):
      guard rest?.isEmpty == true, statement.index == nil else {
        // The service plans the reads before it counts them.
        if statement.index == nil { _ = try ReadPlan(statement, keys) }
        throw .readWithoutKey(in: operation)
      }
    case (.exists, _) where rest?.isEmpty != false: throw .checkWithoutItem
    case (_, nil): throw .writeWithoutKey
    case (.update, let rest?), (.exists, let rest?): condition = Condition(.all([.exists(anyKey)] + rest))
    // Deleting a missing item succeeds, whatever the condition says.
    case (.delete, let rest?): condition = rest.isEmpty ? nil : Condition(.any([.notExists(anyKey), .all(rest)]))
    }
  }

  /// Returns the other terms of `WHERE`; nil if it does not give the whole key.
  private mutating func takeKey(
    _ statement: PartiQLStatement, _ keys: SourceKeys
  ) throws(StatementError) -> [Condition.Node]? {
    guard let whole = statement.condition else { return nil }
    try keys.checkScalar(in: whole, ofRead: statement.isSelect)
    var rest: [Condition.Node] = whole.terms
    for key in keys.all {
      let values: [AttributeValue] = rest.compactMap { $0.value(of: key) }.distinct
      guard let value = values.first else { return nil }
      guard values.count == 1 || statement.isSelect || statement.isExists else {
        throw StatementError(
          "Multiple conditions on same key \(key.name.text). Only single item Update/Insert/Delete are supported")
      }
      if !statement.isSelect, !rest.contains(where: { $0.isEquality && $0.value(of: key) == value }) {
        throw statement.isExists ? .checkWithoutItem : .writeWithoutKey
      }
      keyed[key.name] = value
      rest.removeAll { $0.value(of: key) == value }
    }
    return rest
  }
}
