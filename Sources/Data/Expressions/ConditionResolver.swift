internal import Items

/// The second pass over a condition: puts names and values in. Like DynamoDB, it checks each node after its operands.
struct ConditionResolver {
  let kind: ExpressionKind
  private var context: ExpressionContext

  static func resolve(
    _ text: [UInt8], kind: ExpressionKind, context: inout ExpressionContext, cache: SyntaxCache?
  ) throws(ExpressionError) -> Condition.Node {
    let parsed =
      if let cache { try cache.condition(text, kind: kind) } else { try ConditionParser.parse(text, kind: kind) }
    var resolver = ConditionResolver(kind: kind, context: context)
    let node = try resolver.node(parsed)
    context = resolver.context
    return node
  }

  private mutating func node(_ parsed: ParsedNode) throws(ExpressionError) -> Condition.Node {
    switch parsed {
    case .all(let terms): return .all(try nodes(terms))
    case .any(let terms): return .any(try nodes(terms))
    case .not(let term): return .not(try node(term))
    case .compare(let comparator, let left, let right):
      let operands = try operands([left, right])
      try checkDistinct(operands, comparator.symbol)
      if comparator.needsOrder { try checkOrder(operands, comparator.symbol) }
      return .compare(comparator, operand(operands[0]), operand(operands[1]))
    case .between(let value, let low, let high): return try between(try operands([value, low, high]))
    case .isIn(let value, let candidates): return try isIn(try operands([value] + candidates))
    case .function(let name, let arguments): return test(try call(name, arguments, givesValue: false))
    case .path, .value: fatalError("The grammar let an operand stand for a condition.")
    }
  }

  private mutating func nodes(_ terms: [ParsedNode]) throws(ExpressionError) -> [Condition.Node] {
    var nodes: [Condition.Node] = []
    nodes.reserveCapacity(terms.count)
    for term in terms { nodes.append(try node(term)) }
    return nodes
  }

  private func between(_ operands: [ResolvedOperand]) throws(ExpressionError) -> Condition.Node {
    try checkOrder(operands, "BETWEEN")
    if case .value(let low) = operands[1], case .value(let high) = operands[2] { try checkBounds(low, high) }
    return .between(operand(operands[0]), operand(operands[1]), operand(operands[2]))
  }

  private func checkBounds(_ low: AttributeValue, _ high: AttributeValue) throws(ExpressionError) {
    let order = low.order(to: high)
    if let order, order <= 0 { return }
    let bounds =
      "lower bound operand: \(low.boundDescription), upper bound operand: \(high.boundDescription)"
    guard order != nil else {
      throw kind.failure("The BETWEEN operator requires same data type for lower and upper bounds; \(bounds)")
    }
    throw kind.failure(
      "The BETWEEN operator requires upper bound to be greater than or equal to lower bound; \(bounds)")
  }

  private func isIn(_ operands: [ResolvedOperand]) throws(ExpressionError) -> Condition.Node {
    let count = operands.count - 1
    if count > ExpressionLimits.inOperandsMax {
      throw kind.failure("The IN operator is provided with too many operands; number of operands: \(count)")
    }
    for candidate in operands.dropFirst() { try checkDistinct([operands[0], candidate], "IN") }
    return .isIn(operand(operands[0]), operands.dropFirst().map { operand($0) })
  }
}

/// An operand with its names and values.
enum ResolvedOperand {
  case path(DocumentPath)
  case value(AttributeValue)
  case function(ConditionFunction, [ResolvedOperand])

  /// Nil if only the item can tell.
  var type: ValueType? {
    switch self {
    case .path: nil
    case .value(let value): ValueType(of: value)
    case .function(let function, _): function.givesValue ? .number : .bool
    }
  }
}

extension ConditionResolver {
  /// Resolves in the order of the text, so that the first placeholder without a definition is the one reported.
  private mutating func operands(_ parsed: [ParsedNode]) throws(ExpressionError) -> [ResolvedOperand] {
    var resolved: [ResolvedOperand] = []
    resolved.reserveCapacity(parsed.count)
    for node in parsed {
      switch node {
      case .path(let path): resolved.append(.path(try path.resolve(&context, kind)))
      case .value(let placeholder): resolved.append(.value(try context.resolve(value: placeholder, kind)))
      case .function(let name, let arguments): resolved.append(try call(name, arguments, givesValue: true))
      default: fatalError("The grammar let a condition stand for an operand.")
      }
    }
    return resolved
  }

  /// `size` is an operand and the other functions are conditions; neither can stand for the other.
  private mutating func call(
    _ name: [UInt8], _ parsed: [ParsedNode], givesValue: Bool
  ) throws(ExpressionError) -> ResolvedOperand {
    let arguments = try operands(parsed)
    guard let function = ConditionFunction(name), function.givesValue == givesValue else {
      throw ConditionFunction.misuse(of: name, kind)
    }
    guard arguments.count == function.operandCount else {
      throw kind.failure(OperandMessage.count(function.rawValue, arguments.count))
    }
    try checkDistinct(arguments, function.rawValue)
    try checkTypes(function, arguments)
    return .function(function, arguments)
  }

  private func checkDistinct(_ operands: [ResolvedOperand], _ symbol: String) throws(ExpressionError) {
    guard operands.count == 2, case .path(let first) = operands[0], case .path(let second) = operands[1],
      first == second
    else { return }
    throw kind.failure(
      "The first operand must be distinct from the remaining operands for this operator or function; "
        + "operator: \(symbol), first operand: \(first.description)")
  }

  private func checkOrder(_ operands: [ResolvedOperand], _ symbol: String) throws(ExpressionError) {
    for case .value(let value) in operands {
      let type = ValueType(of: value)
      if !type.hasOrder { throw kind.failure(OperandMessage.functionType(symbol, type.name)) }
    }
  }

  private func checkTypes(_ function: ConditionFunction, _ arguments: [ResolvedOperand]) throws(ExpressionError) {
    switch function {
    case .attributeExists, .attributeNotExists:
      guard case .path = arguments[0] else { throw kind.failure(OperandMessage.needsPath(function.rawValue)) }
    case .attributeType: try checkTypeName(arguments[1])
    case .beginsWith:
      for case let type? in arguments.map(\.type) where type != .string && type != .binary {
        throw kind.failure(OperandMessage.functionType(function.rawValue, type.name))
      }
    case .contains: break
    case .size:
      guard let type = arguments[0].type, type == .number || type == .bool || type == .null else { return }
      throw kind.failure(OperandMessage.functionType(function.rawValue, type.name))
    }
  }

  private func checkTypeName(_ operand: ResolvedOperand) throws(ExpressionError) {
    let name = ConditionFunction.attributeType.rawValue
    let types = "S,SS,N,NS,B,BS,BOOL,NULL,L,M"
    guard case .value(.string(let text)) = operand else {
      let ofPath = "{\(types),HD,DOUBLE,FLOAT,HDS,FS,DOUBLESET,DICT,DECIMAL,INT,DECIMALSET,INTSET}"
      throw kind.failure(OperandMessage.functionType(name, operand.type?.name ?? ofPath))
    }
    if ValueType(named: text) != nil { return }
    throw kind.failure(
      "Invalid attribute type name found; type: \(String(decoding: text, as: UTF8.self)), valid types: {\(types)}")
  }

  private func operand(_ resolved: ResolvedOperand) -> Condition.Operand {
    switch resolved {
    case .path(let path): return .path(path)
    case .value(let value): return .value(value)
    case .function(.size, let arguments): return .size(operand(arguments[0]))
    case .function: fatalError("A function that gives a truth was let through as an operand.")
    }
  }

  private func test(_ resolved: ResolvedOperand) -> Condition.Node {
    guard case .function(let function, let arguments) = resolved else { fatalError("A test is a function.") }
    switch function {
    case .attributeExists, .attributeNotExists:
      guard case .path(let path) = arguments[0] else { fatalError("A function's operand was not checked.") }
      return function == .attributeExists ? .exists(path) : .notExists(path)
    case .attributeType:
      guard case .value(.string(let name)) = arguments[1], let type = ValueType(named: name) else {
        fatalError("A type's name was not checked.")
      }
      return .hasType(operand(arguments[0]), type)
    case .beginsWith: return .beginsWith(operand(arguments[0]), operand(arguments[1]))
    case .contains: return .contains(operand(arguments[0]), operand(arguments[1]))
    case .size: fatalError("A size was let through as a condition.")
    }
  }
}
