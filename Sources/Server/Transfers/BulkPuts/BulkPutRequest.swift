internal import Backups
internal import DataAPI
internal import ItemFiles
internal import Items

/// The input of StartBulkPutItems.
struct BulkPutRequest {
  private static let unitsMin: Int = 1_024
  private static let (inputPrefixMax, outputPrefixMax): (Int, Int) = (948, 824)

  private let asked: JSONValue
  var token: String?
  var tableName: String?
  var input: S3Location = S3Location()
  var format: String?
  var compression: String = "NONE"
  var output: S3Location = S3Location()
  var outputTypes: [String]?
  var unitsMax: Int?
  var tier: String = "STANDARD"

  init(_ asked: JSONValue) throws(APIError) {
    self.asked = asked
    try asked.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "ClientToken": token = try reader.readText()
      case "TableName": tableName = try reader.readText()
      case "InputS3Configuration": try readInput(&reader)
      case "OutputS3Configuration": try readOutput(&reader)
      case "MaxWriteRequestUnits": unitsMax = try reader.readLong()
      case "PerformanceTier": tier = try reader.readText()
      default: try reader.skipValue()
      }
    }
  }

  /// Returns the table's name.
  func check(in region: String) throws(APIError) -> String {
    let name: String = try ResourceName.table(named: tableName, in: region)
    try checkModel()
    return name
  }

  /// The service checks these once it has found the table.
  func checkChoices() throws(APIError) {
    var violations: Violations = Violations()
    violations.checkLength(input.prefix, at: "inputS3Configuration.s3KeyPrefix", min: 3, max: 1_024)
    violations.checkLength(output.prefix, at: "outputS3Configuration.s3KeyPrefix", min: 3, max: 1_024)
    try violations.throwIfAny()
    if input.prefix?.count ?? 0 > Self.inputPrefixMax {
      throw .invalidRequest("InputS3Configuration.S3KeyPrefix is invalid")
    }
    if let outputFault { throw .invalidRequest(outputFault) }
    try input.checkChoices()
    try output.checkChoices()
  }

  private var outputFault: String? {
    let start: String = "OutputS3Configuration."
    if outputTypes == [] { return start + "OutputType cannot be empty" }
    if output.bucket == nil { return start + "S3Bucket is invalid" }
    if output.prefix?.count ?? 0 > Self.outputPrefixMax { return start + "S3KeyPrefix is invalid" }
    if output.keyID == nil { return output.algorithm == "KMS" ? start + "S3SseKmsKeyId cannot be empty" : nil }
    if output.algorithm == nil { return start + "S3SseAlgorithm is required with S3SseKmsKeyId" }
    return output.algorithm == "KMS"
      ? nil : "Cannot provide \(start)S3SseKmsKeyId when \(start)S3SseAlgorithm is 'AES256'"
  }

  /// A request that spells out a default repeats one that does not.
  static func withDefaults(_ asked: JSONValue) -> JSONValue {
    let input: JSONValue? = asked["InputS3Configuration"]?.withDefault(
      "InputCompressionType", .text("NONE"))
    return asked.with("InputS3Configuration", input ?? .null).withDefault(
      "PerformanceTier", .text("STANDARD"))
  }

  func reader(of bytes: any ByteSource, named name: String) -> any FileRecordReader {
    (FileFormat(rawValue: format ?? "") ?? .json)
      .strictReader(of: bytes, named: name, compression: Compression(rawValue: compression) ?? .none)
  }

  private func checkModel() throws(APIError) {
    var violations: Violations = Violations()
    let (from, to): (String, String) = ("inputS3Configuration", "outputS3Configuration")
    violations.checkToken(token)
    violations.require(asked["InputS3Configuration"] != nil, at: from)
    violations.require(asked["OutputS3Configuration"] != nil, at: to)
    try violations.throwIfAny()
    input.checkModel(&violations, at: from + ".")
    violations.require(format != nil, at: from + ".inputFormat")
    violations.check(format, at: from + ".inputFormat", isOneOf: ["DYNAMODB_JSON", "ION"])
    violations.check(compression, at: from + ".inputCompressionType", isOneOf: ImportRequest.compressions)
    output.checkModel(&violations, at: to + ".", needsBucket: false)
    violations.require(outputTypes != nil, at: to + ".outputType")
    for type: String in outputTypes ?? [] {
      violations.check(type, at: to + ".outputType", isOneOf: ["ERROR", "CONDITION_CHECK_FAILURE"])
    }
    violations.check(unitsMax, at: "maxWriteRequestUnits", min: Self.unitsMin)
    violations.check(tier, at: "performanceTier", isOneOf: ["STANDARD", "ACCELERATED"])
    try violations.throwIfAny()
  }

  private mutating func readInput(_ reader: inout JSONReader) throws(ItemError) {
    try reader.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "InputFormat": format = try reader.readText()
      case "InputCompressionType": compression = try reader.readText()
      default: try input.read(member, &reader)
      }
    }
  }

  private mutating func readOutput(_ reader: inout JSONReader) throws(ItemError) {
    try reader.eachMember { (member, reader) throws(ItemError) in
      guard member == "OutputType" else { return try output.read(member, &reader) }
      outputTypes = try reader.readList { (reader) throws(ItemError) in try reader.readText() }
    }
  }
}
