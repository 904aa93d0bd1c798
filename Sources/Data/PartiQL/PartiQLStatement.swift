public import Expressions
public import Items

/// A statement with its parameters put in. It has passed all checks that need no table.
public struct PartiQLStatement: Sendable {
  public enum Action: Sendable {
    case select
    /// `EXISTS(SELECT …)`: a condition check in a transaction.
    case exists
    case insert(AttributeMap)
    case update(UpdateExpression)
    case delete
  }

  public struct Returning: Equatable, Sendable {
    /// `ALL` or `MODIFIED`.
    public let isWhole: Bool
    /// `OLD` or `NEW`.
    public let isOld: Bool
  }

  struct Ordering: Sendable {
    let name: [UInt8]
    let descends: Bool
  }

  public let action: Action
  public let table: String
  public let index: String?
  public let columns: Columns
  public let returning: Returning?
  /// The `WHERE` clause.
  let condition: Condition.Node?
  let order: [Ordering]

  /// - Parameters:
  ///   - text: in UTF-8. The caller bounds it by ``StatementLimits/lengthMax``.
  ///   - parameters: one for each `?`. Further ones are ignored, as in the service.
  /// - Throws: first a syntax error anywhere, then too few parameters, then what the dialect does not have.
  public static func parse(_ text: [UInt8], parameters: [AttributeValue]) throws(StatementError) -> PartiQLStatement {
    var parser = Parser(try StatementLexer.tokens(of: text), parameters)
    let parsed: ParsedStatement = try parser.statement()
    guard parser.parametersUsed <= parameters.count else {
      throw StatementError("Number of parameters in request and statement don't match.")
    }
    guard parameters.reduce(0, { $0 + $1.sizeBytes }) <= StatementLimits.parameterBytesMax else {
      throw StatementError("The parameters of a statement cannot exceed \(StatementLimits.parameterBytesMax) bytes")
    }
    let statement = try parsed.resolved()
    if !parameters.isEmpty { try parsed.checkPlacesOfParameters() }
    if let count = statement.condition?.operatorCount, count > ExpressionLimits.operatorsMax {
      throw StatementError(
        "The expression contains too many operators; operator count: \(ExpressionLimits.operatorsMax + 1)")
    }
    return statement
  }

  /// Every attribute that the statement names, in any clause. A name may occur twice.
  public var referencedTopLevelNames: [[UInt8]] {
    var names: [[UInt8]] = columns.topLevelNames + order.map { $0.name }
    condition?.visitPaths { names.append($0.topLevelName) }
    switch action {
    case .insert(let item): return names + item.elements.map { $0.name }
    case .update(let update): return names + update.referencedTopLevelNames
    case .select, .exists, .delete: return names
    }
  }

  public var isSelect: Bool { if case .select = action { true } else { false } }
  public var isExists: Bool { if case .exists = action { true } else { false } }
  public var isInsert: Bool { if case .insert = action { true } else { false } }
}

extension Condition.Node {
  fileprivate var operatorCount: Int {
    switch self {
    case .all(let terms), .any(let terms): terms.reduce(terms.count - 1) { $0 + $1.operatorCount }
    case .not(let term): 1 + term.operatorCount
    default: 1
    }
  }
}
