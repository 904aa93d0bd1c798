internal import Items

/// The second pass over an update: puts names and values in. Like DynamoDB, it checks each node after its operands.
struct UpdateResolver {
  private static let kind = ExpressionKind.update
  private var context: ExpressionContext

  static func resolve(
    _ text: [UInt8], context: inout ExpressionContext, cache: SyntaxCache?
  ) throws(ExpressionError) -> UpdateExpression {
    let parsed = if let cache { try cache.update(text) } else { try UpdateParser.parse(text) }
    var resolver = UpdateResolver(context: context)
    let expression = try resolver.resolve(parsed)
    context = resolver.context
    return expression
  }

  private static func unknown(_ name: [UInt8]) -> ExpressionError {
    let text = String(decoding: name, as: UTF8.self)
    if ConditionFunction(name) != nil {
      return kind.failure("The function is not allowed in \(kind.article); function: \(text)")
    }
    return kind.failure("Invalid function name; function: \(text)")
  }

  static func misuse(of name: [UInt8]) -> ExpressionError {
    guard UpdateFunction(name) != nil else { return unknown(name) }
    let text = String(decoding: name, as: UTF8.self)
    return kind.failure("The function is not allowed to be used this way in an expression; function: \(text)")
  }

  private mutating func resolve(_ parsed: ParsedUpdate) throws(ExpressionError) -> UpdateExpression {
    var actions: [UpdateExpression.Action] = []
    actions.reserveCapacity(parsed.sections.reduce(0) { $0 + $1.actions.count })
    for (position, section) in parsed.sections.enumerated() {
      for action in section.actions {
        let path = try action.path.resolve(&context, Self.kind)
        actions.append(UpdateExpression.Action(path: path, change: try change(action)))
      }
      guard parsed.sections[..<position].contains(where: { $0.name == section.name }) else { continue }
      throw Self.kind.failure("The \"\(section.name.rawValue)\" section can only be used once in an update expression;")
    }
    return try UpdateExpression(unsorted: actions)
  }

  private mutating func change(_ action: ParsedUpdate.Action) throws(ExpressionError) -> UpdateExpression.Change {
    if action.section == .remove { return .remove }
    let first = try operand(action.operands[0], mayAppend: action.arithmetic == nil)
    if action.section == .add { return .add(try value(of: .add, first)) }
    if action.section == .delete { return .delete(try value(of: .delete, first)) }
    guard let arithmetic = action.arithmetic else { return .set(.operand(first)) }
    let second = try operand(action.operands[1], mayAppend: false)
    for case .value(let value) in [first, second] where ValueType(of: value) != .number {
      throw Self.kind.failure(OperandMessage.functionType(arithmetic.rawValue, ValueType(of: value).name))
    }
    return .set(arithmetic == .plus ? .sum(first, second) : .difference(first, second))
  }

  private func value(
    of section: ParsedUpdate.Section, _ operand: UpdateExpression.Operand
  ) throws(ExpressionError) -> AttributeValue {
    guard case .value(let value) = operand else { fatalError("ADD and DELETE take a value.") }
    let type = ValueType(of: value)
    if type.isSet || (section == .add && type == .number) { return value }
    throw Self.kind.failure(OperandMessage.sectionType(section.rawValue, type.longName))
  }

  /// - Parameter mayAppend: whether `list_append` may stand here.
  private mutating func operand(
    _ node: ParsedNode, mayAppend: Bool
  ) throws(ExpressionError) -> UpdateExpression.Operand {
    switch node {
    case .path(let path): return .path(try path.resolve(&context, Self.kind))
    case .value(let placeholder): return .value(try context.resolve(value: placeholder, Self.kind))
    case .function(let name, let arguments):
      let function = UpdateFunction(name)
      var operands: [UpdateExpression.Operand] = []
      for argument in arguments {
        operands.append(try operand(argument, mayAppend: function == .ifNotExists && operands.count == 1))
      }
      guard let function, mayAppend || function != .listAppend else { throw Self.misuse(of: name) }
      return try call(function, operands)
    default: fatalError("The grammar of updates let a condition through.")
    }
  }

  private func call(
    _ function: UpdateFunction, _ operands: [UpdateExpression.Operand]
  ) throws(ExpressionError) -> UpdateExpression.Operand {
    guard operands.count == 2 else { throw Self.kind.failure(OperandMessage.count(function.rawValue, operands.count)) }
    switch function {
    case .ifNotExists:
      guard case .path(let path) = operands[0] else {
        throw Self.kind.failure(OperandMessage.needsPath(function.rawValue))
      }
      return .ifNotExists(path, operands[1])
    case .listAppend:
      for case .value(let value) in operands where ValueType(of: value) != .list {
        throw Self.kind.failure(OperandMessage.functionType(function.rawValue, ValueType(of: value).name))
      }
      return .listAppend(operands[0], operands[1])
    }
  }
}
