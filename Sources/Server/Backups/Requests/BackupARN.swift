internal import DataAPI
internal import Items

/// `arn:aws:dynamodb:REGION:ACCOUNT:table/TABLE/backup/ID`. The service checks its parts at different moments.
struct BackupARN {
  static let invalid: APIError = .validation("Invalid Backup ARN")

  let text: String
  let region: String
  let account: String
  let table: String
  let id: String
  private let namesDynamoDB: Bool

  /// Checks only that the text can be taken apart.
  ///
  /// - Parameter deniesOtherAccounts: false for the start of a page, which is no resource.
  init(_ given: String?, deniesOtherAccounts: Bool = true) throws(APIError) {
    guard let given, given.utf8.count <= 1_024 else { throw Self.invalid }
    let fields: [Substring] = given.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false)
    guard fields.count == 6, fields[0] == "arn", [1, 2, 5].allSatisfy({ !fields[$0].isEmpty }) else {
      throw Self.invalid
    }
    if deniesOtherAccounts, fields[4] != Service.account { throw APIError(.accessDenied, "Access is denied") }
    let path: [Substring] = fields[5].split(separator: "/", omittingEmptySubsequences: false)
    guard path.count == 4, path[0] == "table", TableName.isValid(path[1]), path[2] == "backup", path[3].count >= 3
    else {
      throw Self.invalid
    }
    text = given
    (region, account) = (String(fields[3]), String(fields[4]))
    (table, id) = (String(path[1]), String(path[3]))
    namesDynamoDB = fields[1] == "aws" && fields[2] == "dynamodb"
  }

  /// The input of DescribeBackup and DeleteBackup.
  static func parse(_ body: UnsafeBufferPointer<UInt8>, _ service: Service) throws(APIError) -> BackupARN {
    var given: String?
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      if member == "BackupArn" { given = try reader.readText() } else { try reader.skipValue() }
    }
    let arn: BackupARN = try BackupARN(given)
    try arn.check(in: service)
    return arn
  }

  func isWellFormed(in service: Service) -> Bool {
    let parts: [Substring] = id.split(separator: "-", omittingEmptySubsequences: false)
    guard namesDynamoDB, parts.map(\.utf8.count) == [14, 8], account.utf8.count == 12 else { return false }
    let isRegion: Bool =
      service.isOwn(region: region) || service.otherRegions.contains(region) || region.count { $0 == "-" } >= 2
    return isRegion && id.allSatisfy(\.isASCII) && parts[0].allSatisfy(\.isNumber) && parts[1].allSatisfy(\.isHexDigit)
  }

  func check(in service: Service) throws(APIError) {
    guard isWellFormed(in: service) else { throw .invalidRequest("BackupArn is not valid") }
  }

  func access(_ operation: OperationName) -> RequestedAccess {
    var access: RequestedAccess = RequestedAccess(operation.rawValue, table: table)
    access.part = "backup/\(id)"
    return access
  }

  var notFound: APIError { APIError(.backupNotFound, "Backup not found: \(text)") }

  func inUse(_ state: String) -> APIError { APIError(.backupInUse, "Backup is being \(state): \(text)") }
}
