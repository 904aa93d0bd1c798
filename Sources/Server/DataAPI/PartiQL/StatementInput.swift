internal import Bytes
internal import Items
internal import PartiQL

/// One statement of a request with its options, as it was sent.
struct StatementInput {
  var text: String?
  private(set) var consistentRead: Bool = false
  /// The first parameter that is well-formed JSON but no value.
  private(set) var parameterFault: APIError?
  private var parameters: [AttributeValue]?
  private var returnValuesOnFailure: String?

  var isBlank: Bool { text?.allSatisfy(\.isWhitespace) ?? true }
  var showsOldOnFailure: Bool { returnValuesOnFailure == "ALL_OLD" }

  mutating func read(_ member: JSONName, _ reader: inout JSONReader) throws(ItemError) {
    switch member {
    case "Statement": text = try reader.readText()
    case "Parameters": parameters = try readParameters(&reader)
    case "ConsistentRead": consistentRead = try reader.readBool()
    case "ReturnValuesOnConditionCheckFailure": returnValuesOnFailure = try reader.readText()
    default: try reader.skipValue()
    }
  }

  /// - Parameter prefix: of the paths in messages.
  func checkModel(prefix: String, _ violations: inout Violations) {
    violations.require(text != nil, at: prefix + "statement")
    violations.checkLength(text, at: prefix + "statement", min: 1, max: StatementLimits.lengthMax)
    violations.checkCount(parameters?.count, shown: "[]", at: prefix + "parameters", min: 1)
    violations.check(
      returnValuesOnFailure, at: prefix + "returnValuesOnConditionCheckFailure",
      isOneOf: ModelEnums.returnValuesOnConditionCheckFailure)
  }

  /// Follows the check of the model.
  func parsed(inTransaction: Bool = false) throws(APIError) -> PartiQLStatement {
    if let parameterFault { throw parameterFault }
    let statement: PartiQLStatement = try APIError.ofStatement { () throws(StatementError) in
      try PartiQLStatement.parse(Array((text ?? "").utf8), parameters: parameters ?? [])
    }
    guard TableName.isValid(statement.table[...]), statement.index.map({ TableName.isValid($0[...]) }) != false else {
      throw .validation(
        "Table name should be within the length [3, 255] and only contain 'a-z', 'A-Z', '0-9', '-', '_', '.'.")
    }
    guard inTransaction || !statement.isExists else {
      throw .validation(StatementError.checkOutsideTransaction.message)
    }
    return statement
  }

  /// For digests. Shards store them and clients hold them, so this form must not change.
  func encode(into writer: inout ByteWriter) {
    writer.string(text ?? "")
    writer.array(parameters ?? []) { $1.encode(into: &$0) }
    writer.bool(showsOldOnFailure)
  }

  /// Keeps at most one more than a statement has room for.
  private mutating func readParameters(_ reader: inout JSONReader) throws(ItemError) -> [AttributeValue] {
    var values: [AttributeValue] = []
    try reader.beginList()
    while try reader.nextElement() {
      guard values.count <= StatementLimits.lengthMax, parameterFault == nil else {
        try reader.skipValue()
        continue
      }
      let start: JSONReader = reader
      do throws(ItemError) {
        values.append(try reader.readAttributeValue())
      } catch {
        guard error.kind == .validation else { throw error }
        values.append(.null)
        parameterFault = ParameterFault.worded(error, readFrom: start)
      }
    }
    return values
  }
}

extension APIError {
  static func ofStatement<Value>(_ body: () throws(StatementError) -> Value) throws(APIError) -> Value {
    do throws(StatementError) {
      return try body()
    } catch {
      throw .validation(error.message)
    }
  }
}
