public import Items

/// What a Query asks for: one partition, and a range of its sort keys.
public struct KeyCondition: Hashable, Sendable {
  /// One value for each partition attribute; a table has one, an index up to four.
  public var partition: [AttributeValue]
  /// Values of the first sort attributes, of an index that has several.
  public var leading: [AttributeValue]
  /// On the sort attribute behind those; nil for all that has these values.
  public var sort: SortCondition?

  public init(partition: [AttributeValue], leading: [AttributeValue] = [], sort: SortCondition? = nil) {
    self.partition = partition
    self.leading = leading
    self.sort = sort
  }

  public init(partition: AttributeValue, sort: SortCondition? = nil) {
    self.init(partition: [partition], sort: sort)
  }
}

public enum SortCondition: Hashable, Sendable {
  case equal(AttributeValue)
  case less(AttributeValue)
  case lessOrEqual(AttributeValue)
  case greater(AttributeValue)
  case greaterOrEqual(AttributeValue)
  /// Both bounds belong to it, and the first is not above the second.
  case between(AttributeValue, AttributeValue)
  /// Of a string or binary.
  case beginsWith(AttributeValue)

  public var operands: [AttributeValue] {
    switch self {
    case .equal(let value), .less(let value), .lessOrEqual(let value), .greater(let value), .greaterOrEqual(let value),
      .beginsWith(let value):
      [value]
    case .between(let low, let high): [low, high]
    }
  }
}

/// A key of a table or index as a Query needs it.
public struct QueryKey: Hashable, Sendable {
  public var name: [UInt8]
  public var type: KeyType

  public init(name: [UInt8], type: KeyType) {
    self.name = name
    self.type = type
  }
}

/// A `KeyConditionExpression` on its way to a ``KeyCondition``. DynamoDB reports what is wrong with it in three steps,
/// with other checks of the request between them: the text alone (``parse(_:context:)``; the other expressions and
/// unused substitutions come next), what a key condition may say (``conditions()``; whether the table exists comes
/// next), and the table's keys (``KeyConditions/bind(partition:sort:)``).
public struct KeyConditionExpression: Hashable, Sendable {
  let node: Condition.Node

  public static func parse(
    _ text: [UInt8], context: inout ExpressionContext, cache: SyntaxCache? = nil
  ) throws(ExpressionError) -> KeyConditionExpression {
    KeyConditionExpression(
      node: try ConditionResolver.resolve(text, kind: .keyCondition, context: &context, cache: cache))
  }

  /// - Throws: operators, functions and operands that a key condition may not have, and two conditions on one key.
  public func conditions() throws(ExpressionError) -> KeyConditions {
    var conditions = KeyConditions(entries: [])
    try conditions.add(node)
    guard conditions.entries.count <= KeyConditions.countMax else { throw .keyConditionCount }
    return conditions
  }
}

/// Conditions on attributes, before it is known whether these are the keys.
public struct KeyConditions: Hashable, Sendable {
  /// As many as an index can have key attributes.
  static let countMax = 8

  struct Entry: Hashable, Sendable {
    var name: [UInt8]
    /// Nil where the operator is none that an index can answer.
    var condition: SortCondition?
  }

  var entries: [Entry]
  /// From `KeyConditions`, of which the service says other things.
  var isLegacy = false

  private func entry(on name: [UInt8]) -> Entry? { entries.first { $0.name == name } }

  /// - Parameter sort: nil where the table or index has only a partition key.
  /// - Throws: a key without a condition, a condition on another attribute, values of another type than the key's, and
  ///   a partition that is not given by equality.
  public func bind(partition: QueryKey, sort: QueryKey?) throws(ExpressionError) -> KeyCondition {
    let value = try bind(partition: partition, hasSort: sort != nil)
    guard let sort, entries.count > 1 else { return KeyCondition(partition: value) }
    guard let entry = self.entry(on: sort.name) else { throw .missedKey(sort.name) }
    return KeyCondition(partition: value, sort: try Self.checked(entry, sort.type))
  }

  /// The first half of ``bind(partition:sort:)-(KeyAttribute,_)``, for those who have checks before the second.
  @discardableResult
  public func bind(partition: QueryKey, hasSort: Bool) throws(ExpressionError) -> AttributeValue {
    guard entries.count <= 2 else {
      if isLegacy { throw .keyConditionCount }
      throw ExpressionError(
        "The number of query conditions (\(entries.count)) exceeds the number of key attributes defined in the schema "
          + "(\(hasSort ? 2 : 1))")
    }
    if !hasSort, entries.count > 1 { throw .unsupportedKeyCondition }
    guard let entry = entry(on: partition.name) else { throw .missedKey(partition.name) }
    let onPartition = try Self.checked(entry, partition.type)
    guard case .equal(let value) = onPartition else { throw .unsupportedKeyCondition }
    return value
  }

  /// As ``bind(partition:sort:)-(KeyAttribute,_)``, for an index that may have several attributes of each kind: every
  /// partition attribute is given by equality, and so are the sort attributes, from the first one on, but for the last
  /// that has a condition.
  public func bind(partition: [QueryKey], sort: [QueryKey]) throws(ExpressionError) -> KeyCondition {
    if partition.count == 1, sort.count < 2 { return try bind(partition: partition[0], sort: sort.first) }
    var bound = KeyCondition(partition: try equalities(on: partition, before: nil))
    if let last = sort.lastIndex(where: { entry(on: $0.name) != nil }), let onLast = entry(on: sort[last].name) {
      bound.leading = try equalities(on: Array(sort[..<last]), before: sort[last])
      bound.sort = try Self.checked(onLast, sort[last].type)
    }
    let used: Int = partition.count + bound.leading.count + (bound.sort == nil ? 0 : 1)
    guard used == entries.count else { throw .unsupportedKeyCondition }
    return bound
  }

  /// The value that each of `keys` must equal.
  ///
  /// - Parameter last: the last sort attribute with a condition; nil if `keys` are the partition attributes.
  private func equalities(on keys: [QueryKey], before last: QueryKey?) throws(ExpressionError) -> [AttributeValue] {
    var values: [AttributeValue] = []
    var unbound: [String] = []
    for key in keys {
      if let entry = entry(on: key.name), case .equal(let value) = try Self.checked(entry, key.type) {
        values.append(value)
      } else {
        unbound.append(String(decoding: key.name, as: UTF8.self))
      }
    }
    if unbound.isEmpty { return values }
    let rule: String =
      "key attributes \(unbound.joined(separator: ", ")) must have equality conditions specified in the query"
    guard let last else { throw ExpressionError("HASH \(rule)") }
    throw ExpressionError(
      "RANGE \(rule) because a condition is present on key attribute \(String(decoding: last.name, as: UTF8.self))")
  }

  private static func checked(_ entry: Entry, _ type: KeyType) throws(ExpressionError) -> SortCondition {
    guard let condition = entry.condition else {
      throw ExpressionError("Attempted conditional constraint is not an indexable operation")
    }
    guard condition.operands.allSatisfy({ KeyType(of: $0) == type }) else {
      throw .invalidParameter("Condition parameter type does not match schema type")
    }
    return condition
  }
}

extension ExpressionError {
  static let keyConditionCount = ExpressionError("Conditions can be of length 1 or 2 only")
  fileprivate static let unsupportedKeyCondition = ExpressionError("Query key condition not supported")

  fileprivate static func missedKey(_ name: [UInt8]) -> ExpressionError {
    ExpressionError("Query condition missed key schema element: \(String(decoding: name, as: UTF8.self))")
  }
}

extension KeyConditions {
  fileprivate mutating func add(_ node: Condition.Node) throws(ExpressionError) {
    if case .all(let terms) = node {
      for term in terms { try add(term) }
      return
    }
    guard node.isKeyOperator else { throw .invalidKeyExpression("Invalid operator used in KeyConditionExpression") }
    let key = try Self.keyPosition(node)
    guard let path = node.operands[key].path else { fatalError("The key's operand is a path.") }
    guard entry(on: path.topLevelName) == nil else {
      throw .invalidKeyExpression("KeyConditionExpressions must only contain one condition per key")
    }
    entries.append(Entry(name: path.topLevelName, condition: node.sortCondition(keyPosition: key)))
  }

  /// Which operand is the key; the others are then values.
  private static func keyPosition(_ node: Condition.Node) throws(ExpressionError) -> Int {
    if let name = node.firstOperandIsKey, node.operands[0].path == nil {
      throw .invalidCondition("\(name) operator must have the key attribute as its first operand")
    }
    var key: Int?
    for (position, operand) in node.operands.enumerated() {
      switch operand {
      case .value: break
      case .size: throw .invalidKeyExpression("KeyConditionExpressions cannot contain nested operations")
      case .path(let path):
        guard key == nil else { throw .invalidCondition("Multiple attribute names used in one condition") }
        guard path.isTopLevel else {
          throw .invalidKeyExpression("KeyConditionExpressions cannot have conditions on nested attributes")
        }
        key = position
      }
    }
    guard let key else { throw .invalidCondition("No key attribute specified") }
    return key
  }
}

extension ExpressionError {
  fileprivate static func invalidKeyExpression(_ message: String) -> ExpressionError {
    ExpressionError("Invalid KeyConditionExpression: \(message)")
  }

  fileprivate static func invalidCondition(_ message: String) -> ExpressionError {
    ExpressionError("Invalid condition in KeyConditionExpression: \(message)")
  }
}

extension Condition.Node {
  fileprivate var isKeyOperator: Bool {
    switch self {
    case .any, .not, .isIn, .compare(.notEqual, _, _), .exists, .notExists, .hasType, .contains: false
    case .all, .compare, .between, .beginsWith: true
    }
  }

  fileprivate var firstOperandIsKey: String? {
    switch self {
    case .between: "BETWEEN"
    case .beginsWith: ConditionFunction.beginsWith.rawValue
    default: nil
    }
  }

  fileprivate func sortCondition(keyPosition: Int) -> SortCondition {
    let values = operands.compactMap { operand in
      if case .value(let value) = operand { value } else { nil }
    }
    switch self {
    case .between: return .between(values[0], values[1])
    case .beginsWith: return .beginsWith(values[0])
    case .compare(let comparator, _, _):
      switch keyPosition == 0 ? comparator : comparator.mirrored {
      case .equal: return .equal(values[0])
      case .less: return .less(values[0])
      case .lessOrEqual: return .lessOrEqual(values[0])
      case .greater: return .greater(values[0])
      case .greaterOrEqual: return .greaterOrEqual(values[0])
      case .notEqual: fatalError("A refused operator was let through.")
      }
    default: fatalError("A refused operator was let through.")
    }
  }
}
