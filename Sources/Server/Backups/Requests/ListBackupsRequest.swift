internal import Catalog
internal import DataAPI
internal import Items

struct ListBackupsRequest {
  private static let pageMax: Int = 100
  private static let timeMsMax: Int64 = 99_999_999_999_999

  private var table: String?
  private var limit: Int?
  private var lowerMs: Int64?
  private var upperMs: Int64?
  private var type: String?
  private var start: BackupARN?

  var pageCount: Int { limit ?? Self.pageMax }

  init(_ body: UnsafeBufferPointer<UInt8>, _ service: Service) throws(APIError) {
    var startText: String?
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "TableName": table = try reader.readText()
      case "Limit": limit = try reader.readInteger()
      case "TimeRangeLowerBound": lowerMs = try RequestTime.milliseconds(&reader)
      case "TimeRangeUpperBound": upperMs = try RequestTime.milliseconds(&reader)
      case "BackupType": type = try reader.readText()
      case "ExclusiveStartBackupArn": startText = try reader.readText()
      default: try reader.skipValue()
      }
    }
    if table != nil { table = try TableName.resolve(ofTableOperation: table) }
    var violations: Violations = Violations()
    violations.check(limit, at: "limit", min: 1, max: Self.pageMax)
    violations.checkLength(startText, at: "exclusiveStartBackupArn", min: 37, max: 1_024)
    violations.check(type, at: "backupType", isOneOf: ["ALL", "AWS_BACKUP", "USER", "SYSTEM"])
    try violations.throwIfAny()
    if startText != nil { start = try BackupARN(startText, deniesOtherAccounts: false) }
    try checkTimes()
    try checkStart(service)
  }

  func includes(_ backup: Backup) -> Bool {
    let createdAtMs: Int64 = Int64(clamping: backup.createdAtMs)
    if let table, table != backup.table.name { return false }
    if let start, backup.id <= start.id { return false }
    if let lowerMs, createdAtMs < lowerMs { return false }
    if let upperMs, createdAtMs >= upperMs { return false }
    return type == "ALL" || (type ?? "USER") == backup.typeName
  }

  private func checkTimes() throws(APIError) {
    if let lowerMs, let upperMs, lowerMs > upperMs {
      throw .invalid("Time range lower bound must be less than or equal to upper bound")
    }
    for case (let timeMs?, let name) in [(lowerMs, "TimeRangeLowerBound"), (upperMs, "TimeRangeUpperBound")] {
      if timeMs < 0 { throw .invalidRequest("The supplied \(name) must not be before 1970-01-01T00:00:00Z") }
      if timeMs > Self.timeMsMax {
        throw .invalidRequest("The supplied \(name) must not be after \(RequestTime.text(Self.timeMsMax))")
      }
    }
  }

  private func checkStart(_ service: Service) throws(APIError) {
    guard let start else { return }
    let rules: [(holds: Bool, otherwise: String)] = [
      (start.isWellFormed(in: service), "is not a valid backup arn"),
      (service.isOwn(region: start.region), "does not match the region"),
      (start.account == Service.account, "does not match the account"),
      (start.table == table ?? start.table, "does not match the table name predicate"),
    ]
    guard let broken = rules.first(where: { !$0.holds }) else { return }
    throw .invalidRequest("The supplied ExclusiveStartBackupArn \(broken.otherwise)")
  }
}
