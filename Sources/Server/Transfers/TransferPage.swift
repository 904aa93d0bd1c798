internal import Backups
internal import Bytes
internal import DataAPI
internal import Items
internal import TableAPI

/// The input of ListExports, ListImports and ListBulkOperations.
struct TransferPage {
  private static let sizeMax: Int = 25
  /// The service model wants tokens of at least 112 hexadecimal digits, in groups of 16.
  private static let tokenBytesMin: Int = 56

  private let kind: TransferKind
  private let size: Int
  /// The sort key of the last entry of the page before.
  private var after: String?
  let table: String?

  init(_ kind: TransferKind, _ body: UnsafeBufferPointer<UInt8>, in region: String) throws(APIError) {
    var (arn, size, token): (String?, Int?, String?) = (nil, nil, nil)
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "TableArn" where kind != .bulkPut: arn = try reader.readText()
      case "MaxResults" where kind != .import, "PageSize" where kind == .import: size = try reader.readInteger()
      case "NextToken": token = try reader.readText()
      default: try reader.skipValue()
      }
    }
    var violations: Violations = Violations()
    violations.checkLength(arn, at: "tableArn", min: 1, max: 1_024)
    violations.checkLength(token, at: "nextToken", min: kind == .export ? 0 : 2 * Self.tokenBytesMin, max: 1_024)
    violations.check(size, at: kind == .import ? "pageSize" : "maxResults", min: 1, max: Self.sizeMax)
    try violations.throwIfAny()
    (self.kind, self.size) = (kind, size ?? (kind == .bulkPut ? 10 : Self.sizeMax))
    table = try arn.map { (arn) throws(APIError) in try ResourceName.table(arn, in: region) }
    if let token { after = try sortKey(in: token) }
  }

  /// Newest first; exports by their ARNs, as the service lists them.
  func answer(_ name: StaticString, _ all: [Transfer], _ summary: (Transfer, inout JSONWriter) -> Void) -> [UInt8] {
    let rest: [(key: String, transfer: Transfer)] = all.map { (kind == .export ? $0.arn : $0.id, $0) }
      .filter { entry in after.map { entry.key < $0 } ?? true }.sorted { $0.key > $1.key }
    return JSONWriter.answer { writer in
      writer.structures(name, rest.prefix(size).map(\.transfer), summary)
      if rest.count > size { writer.member("NextToken", token(after: rest[size - 1].key)) }
    }
  }

  /// It serves only a listing with the same filter.
  private func token(after key: String) -> String {
    let filter: String = table.map { Hash64.hash(Array($0.utf8)).digits(16) } ?? ""
    var bytes: [UInt8] = Array("\(kind.rawValue)\(filter) \(key)".utf8)
    while bytes.count < Self.tokenBytesMin || bytes.count % 8 != 0 { bytes.append(UInt8(ascii: " ")) }
    return bytes.hexadecimal
  }

  private func sortKey(in token: String) throws(APIError) -> String {
    let bytes = [UInt8](hexadecimal: token.utf8) ?? []
    let key: String = String(String(decoding: bytes, as: UTF8.self).split(separator: " ").last ?? "")
    guard self.token(after: key) == token else { throw .invalidRequest("Provided nextToken is invalid: \(token)") }
    return key
  }
}
