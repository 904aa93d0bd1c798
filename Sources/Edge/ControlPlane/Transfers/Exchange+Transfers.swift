internal import Bytes
internal import Catalog
internal import Edge
internal import Environment
internal import Items
internal import Jobs

extension Exchange {
  private static let tokenLifeMs: UInt64 = 8 * 3_600_000

  /// Oldest first.
  func transfers(_ kind: TransferKind, _ body: @escaping ([Transfer]) throws(APIError) -> Void) {
    jobs(kind: kind.rawValue) { [self] records in
      attempt { () throws(APIError) in try body(records.compactMap { try? Transfer($0) }) }
    }
  }

  /// The transfer that a request repeats; nil if its token is new.
  func repeated(_ asked: JSONValue, among known: [Transfer], conflict: APIError) throws(APIError) -> Transfer? {
    guard let token: String = asked["ClientToken"]?.text,
      let earlier: Transfer = known.last(where: { $0.order.token == token }),
      earlier.record.startedAtMs + Self.tokenLifeMs > service.clock.wallTimeMs
    else { return nil }
    guard earlier.order.asked == asked else { throw conflict }
    return earlier
  }

  /// Requests with one token that arrive together get one job, because its id follows from the token.
  func start(
    _ kind: TransferKind, _ order: TransferOrder, after known: [Transfer], filling: TableDefinition? = nil,
    conflict: APIError, done: @escaping (Transfer) -> Void
  ) {
    let expired: String = known.last { $0.order.token == order.token }?.record.id ?? ""
    let id: UInt64 = order.token.map { Hash64.hash(Array("\(expired)$\($0)".utf8)) } ?? UInt64.random(in: .min ... .max)
    let exists: APIError = APIError(.resourceInUse, "Table already exists: \(order.table)")
    startJob(kind: kind.rawValue, id: id.digits(16), request: order.encode(), filling: filling, exists: exists) {
      [self] in
      guard let started: Transfer = try? Transfer($0), started.order.asked == order.asked else { return fail(conflict) }
      done(started)
    }
  }

  /// Finds the transfer whose ARN is the only member of a request.
  func transfer(
    _ kind: TransferKind, named member: StaticString, in body: UnsafeBufferPointer<UInt8>,
    _ done: @escaping (Transfer) -> Void
  ) throws(APIError) {
    var given: String?
    try JSONReader.eachMember(of: body) { (name, reader) throws(ItemError) in
      if name == member { given = try reader.readText() } else { try reader.skipValue() }
    }
    var violations: Violations = Violations()
    let path: String = "\(member)".prefix(1).lowercased() + "\(member)".dropFirst()
    violations.require(given != nil, at: path)
    violations.checkLength(given, at: path, min: 37, max: 1_024)
    try violations.throwIfAny()
    let arn: String = given ?? ""
    let access: RequestedAccess = try kind.access(operation, to: arn)
    declare([access])
    transfers(kind) { (known) throws(APIError) in
      guard let found: Transfer = known.first(where: { $0.arn == arn }) else { throw kind.notFound(arn) }
      done(found)
    }
  }
}

extension TransferKind {
  fileprivate func access(_ operation: OperationName, to arn: String) throws(APIError) -> RequestedAccess {
    let title: String = self == .export ? "Export" : self == .import ? "Import" : "Bulk operation"
    let invalid: APIError = .validation("Invalid \(title) ARN")
    guard let resource: ResourceName = try ResourceName(arn) else { throw invalid }
    let isOfTable: Bool = self != .bulkPut
    let own: ArraySlice<String> = resource.path.dropFirst(isOfTable ? 2 : 0)
    guard own.count == 2, own.first == rawValue, !isOfTable || resource.table != nil else { throw invalid }
    var access: RequestedAccess = RequestedAccess(operation.rawValue, table: resource.table)
    access.part = own.joined(separator: "/")
    return access
  }

  fileprivate func notFound(_ arn: String) -> APIError {
    switch self {
    case .export: APIError(.exportNotFound, "Export not found: Export not found: \(arn)")
    case .import: APIError(.importNotFound, "Import not found: \(arn)")
    case .bulkPut: APIError(.resourceNotFound, "Bulk operation not found: \(arn)")
    }
  }
}

/// The end of an ARN of this account.
struct ResourceName {
  let path: [String]

  /// Nil if the text is no ARN.
  init?(_ arn: String) throws(APIError) {
    let fields: [Substring] = arn.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    guard fields.count == 6, fields[0] == "arn" else { return nil }
    guard fields[1] == "aws", fields[2] == "dynamodb", fields[3].contains("-"), fields[4] == Service.account else {
      throw APIError(.accessDenied, "Access is denied")
    }
    path = fields[5].split(separator: "/", omittingEmptySubsequences: false).map(String.init)
  }

  var table: String? { path.count >= 2 && path[0] == "table" && TableName.isValid(path[1][...]) ? path[1] : nil }

  /// The name in a parameter `TableArn`.
  static func table(_ arn: String) throws(APIError) -> String {
    guard let resource: ResourceName = try ResourceName(arn) else { throw .invalid("tableArn is not a valid ARN") }
    guard let name: String = resource.table, resource.path.count == 2 else {
      throw .invalidRequest("Table ARN is invalid.")
    }
    return name
  }
}
