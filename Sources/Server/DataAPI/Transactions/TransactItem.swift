internal import Bytes
internal import Items

/// One operation in `TransactItems`, as it was sent.
struct TransactItem {
  /// The raw values are the names in the service's messages. They are also part of stored digests.
  enum Kind: String {
    case conditionCheck, put, delete, update, get

    static let writes: [Kind] = [.conditionCheck, .put, .delete, .update]

    /// The name of its member and of its shape.
    var name: StaticString {
      switch self {
      case .conditionCheck: "ConditionCheck"
      case .put: "Put"
      case .delete: "Delete"
      case .update: "Update"
      case .get: "Get"
      }
    }

    fileprivate var members: RequestMembers {
      let write: RequestMembers = [
        .tableName, .conditionExpression, .attributeNames, .attributeValues, .returnValuesOnFailure,
      ]
      return switch self {
      case .conditionCheck, .delete: write.union(.key)
      case .put: write.union(.item)
      case .update: write.union([.key, .updateExpression])
      case .get: [.tableName, .key, .projectionExpression, .attributeNames]
      }
    }
  }

  /// An operation that has passed all checks that need no table.
  struct Checked {
    let kind: Kind
    let table: String
    /// The item of a put, or else the key.
    let keyed: EncodedItem
    let expressions: ParsedExpressions
    let showsOldOnFailure: Bool
  }

  let kind: Kind
  private var request: ItemRequest = ItemRequest()

  init(_ kind: Kind, from reader: inout JSONReader) throws(ItemError) {
    self.kind = kind
    try reader.beginStructure(kind.name)
    while let name = try reader.nextKey() {
      let member: RequestMembers = RequestMembers(named: name).intersection(kind.members)
      if try reader.skipNull() { continue }
      let start: JSONReader = reader
      if member.isEmpty { try reader.skipValue() } else { try request.read(member, &reader) }
      try TransactionWording.rewordFault(of: member, in: &request, readFrom: start)
    }
  }

  /// - Parameter number: of its element in `TransactItems`, from 1.
  func checkModel(number: Int, _ violations: inout Violations) {
    func path(_ member: String) -> String { "transactItems.\(number).member.\(kind.rawValue).\(member)" }
    func missing(_ member: String) { violations.require(false, at: path(member)) }
    if keyed == nil { missing(kind == .put ? "item" : "key") }
    if kind == .update, request.updateExpression == nil { missing("updateExpression") }
    if request.tableName == nil { missing("tableName") }
    if let name = request.tableName, !TableName.isValid(name[...]), !name.hasPrefix("arn:") {
      violations.checkName(name, at: path("tableName"), isTable: true)
    }
    if kind == .conditionCheck, request.conditionExpression == nil { missing("conditionExpression") }
    if let returned = request.returnValuesOnFailure {
      violations.check(
        returned, at: path("returnValuesOnConditionCheckFailure"),
        isOneOf: ModelEnums.returnValuesOnConditionCheckFailure)
    }
  }

  /// Follows the check of the model. Unlike in plain requests, expressions are checked before the item or key,
  /// and placeholders without any expression are ignored.
  func checked(in exchange: Exchange) throws(APIError) -> Checked {
    guard let name = request.tableName, let keyed else { fatalError("A required member is missing after its check.") }
    try exchange.checkPlace(ofTable: name)
    let table: String = try TableName.resolve(name)
    let expressions: ParsedExpressions
    do throws(APIError) {
      expressions = try ParsedExpressions(request, cache: exchange.service.syntaxCache)
      try request.checkValues()
      if let update = expressions.update { try UpdateItem.checkSize(update) }
      if kind == .put {
        try ItemChecks.checkNames(keyed)
        try ItemChecks.checkSize(keyed)
      }
    } catch {
      throw TransactionWording.reworded(error)
    }
    return Checked(
      kind: kind, table: table, keyed: keyed, expressions: expressions, showsOldOnFailure: showsOldOnFailure)
  }

  /// Writes the parameters of a write in a form that does not depend on the order or spacing of the JSON.
  func encode(into writer: inout ByteWriter) {
    writer.string(kind.rawValue)
    writer.string(request.tableName ?? "")
    writer.blob(keyed?.bytes ?? [])
    writer.blob(request.conditionExpression ?? [])
    writer.blob(request.updateExpression ?? [])
    writer.bool(showsOldOnFailure)
    AttributeValue.map(request.namesByPlaceholder).encode(into: &writer)
    AttributeValue.map(request.attributeValues ?? AttributeMap()).encode(into: &writer)
  }

  private var keyed: EncodedItem? { request.item ?? request.key }
  private var showsOldOnFailure: Bool { request.returnValuesOnFailure == "ALL_OLD" }
}
