internal import Items
internal import PartiQL

struct ExecuteStatement {
  private static let tokenLengthMax: Int = 32_768

  private(set) var input: StatementInput = StatementInput()
  private(set) var limit: Int?
  private(set) var nextToken: String?
  private var returnConsumedCapacity: String?

  var capacity: ConsumedCapacity.Detail { ConsumedCapacity.Detail(returnConsumedCapacity) }

  static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let request: ExecuteStatement = try parse(body)
    if let explained = Explanation.subject(of: request.input) { return try Explanation.run(explained, exchange) }
    let statement: PartiQLStatement = try request.input.parsed()
    exchange.declare([RequestedAccess(statement, request.input, request.capacity)])
    if statement.isSelect { return SelectRun(statement, request, exchange).start() }
    guard request.nextToken == nil else { throw PageToken.mismatch }
    ItemStatement(statement, request.input, request.capacity).perform(exchange) { result in
      if let error = result.error { return exchange.fail(error) }
      var writer: JSONWriter = JSONWriter(capacity: 64)
      writer.beginObject()
      result.consumed?.writeMember(request.capacity, to: &writer)
      writer.key("Items")
      writer.beginArray()
      if let item = result.item { writer.stored(item) }
      writer.endArray()
      writer.endObject()
      exchange.succeed(writer.bytes)
    }
  }

  private static func parse(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) -> ExecuteStatement {
    var request: ExecuteStatement = ExecuteStatement()
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "Limit": request.limit = try reader.readInteger()
      case "NextToken": request.nextToken = try reader.readText()
      case "ReturnConsumedCapacity": request.returnConsumedCapacity = try reader.readText()
      default: try request.input.read(member, &reader)
      }
    }
    var violations: Violations = Violations()
    request.input.checkModel(prefix: "", &violations)
    violations.check(request.limit, at: "limit", min: 1)
    violations.checkLength(request.nextToken, at: "nextToken", min: 1, max: tokenLengthMax)
    violations.check(
      request.returnConsumedCapacity, at: "returnConsumedCapacity", isOneOf: ModelEnums.returnConsumedCapacity)
    try violations.throwIfAny()
    return request
  }
}
