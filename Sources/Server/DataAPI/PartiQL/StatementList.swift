internal import Bytes
internal import Items
internal import Messages

/// The input of `BatchExecuteStatement` or `ExecuteTransaction`, checked against the model.
struct StatementList {
  private static let batchCountMax: Int = 25
  private static let tokenLengthMax: Int = 36

  private let isBatch: Bool
  private var given: [StatementInput]?
  private var tokenText: String?
  private var returnConsumedCapacity: String?

  private init(isBatch: Bool) { self.isBatch = isBatch }

  static func parse(_ body: UnsafeBufferPointer<UInt8>, isBatch: Bool) throws(APIError) -> StatementList {
    var list: StatementList = StatementList(isBatch: isBatch)
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "Statements" where isBatch, "TransactStatements" where !isBatch: list.given = try list.readInputs(&reader)
      case "ClientRequestToken" where !isBatch: list.tokenText = try reader.readText()
      case "ReturnConsumedCapacity": list.returnConsumedCapacity = try reader.readText()
      default: try reader.skipValue()
      }
    }
    try list.checkModel()
    return list
  }

  var inputs: [StatementInput] { given ?? [] }
  var capacity: ConsumedCapacity.Detail { ConsumedCapacity.Detail(returnConsumedCapacity) }
  private var countMax: Int { isBatch ? Self.batchCountMax : TransactionLimits.itemsMax }
  private var shape: StaticString { isBatch ? "BatchStatementRequest" : "ParameterizedStatement" }

  /// Shards store the digest, so its form must not change.
  func token() -> ClientToken? {
    guard let tokenText else { return nil }
    var writer: ByteWriter = ByteWriter(capacity: 1_024)
    writer.string(returnConsumedCapacity ?? "NONE")
    for input in inputs { input.encode(into: &writer) }
    return ClientToken(text: Array(tokenText.utf8), digest: Hash64.hash(writer.bytes))
  }

  /// Keeps at most one more than is allowed.
  private func readInputs(_ reader: inout JSONReader) throws(ItemError) -> [StatementInput] {
    var inputs: [StatementInput] = []
    try reader.beginList()
    while try reader.nextElement() {
      var input: StatementInput = StatementInput()
      if try !reader.skipNull() {
        try reader.eachMember(of: shape) { (member, reader) throws(ItemError) in try input.read(member, &reader) }
      }
      if inputs.count <= countMax { inputs.append(input) }
    }
    return inputs
  }

  private func checkModel() throws(APIError) {
    let path: String = isBatch ? "statements" : "transactStatements"
    var violations: Violations = Violations()
    violations.checkLength(tokenText, at: "clientRequestToken", min: 1, max: Self.tokenLengthMax)
    violations.require(given != nil, at: path)
    violations.checkCount(
      given?.count, shown: inputs.isEmpty ? "[]" : "[\(shape), ...]", at: path, min: 1, max: countMax)
    for (number, input) in zip(1..., inputs) { input.checkModel(prefix: "\(path).\(number).member.", &violations) }
    violations.check(returnConsumedCapacity, at: "returnConsumedCapacity", isOneOf: ModelEnums.returnConsumedCapacity)
    try violations.throwIfAny()
  }
}
