internal import Backups
internal import Catalog
internal import DataAPI
internal import ItemFiles
internal import Items
internal import TableAPI

/// The input of ImportTable.
struct ImportRequest {
  static let compressions: [String] = ["ZSTD", "NONE", "GZIP"]
  /// The members of CreateTable that `TableCreationParameters` has.
  private static let tableMembers: [StaticString] = [
    "TableName", "AttributeDefinitions", "KeySchema", "BillingMode", "ProvisionedThroughput", "OnDemandThroughput",
    "SSESpecification", "GlobalSecondaryIndexes", "VectorIndexes",
  ]

  private let asked: JSONValue
  var token: String?
  var source: S3Location = S3Location()
  var format: String?
  var compression: String = "NONE"
  var delimiter: String?
  var headers: [[UInt8]]?

  init(_ asked: JSONValue) throws(APIError) {
    self.asked = asked
    try asked.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "ClientToken": token = try reader.readText()
      case "S3BucketSource":
        try reader.eachMember { (member, reader) throws(ItemError) in try source.read(member, &reader) }
      case "InputFormat": format = try reader.readText()
      case "InputCompressionType": compression = try reader.readText()
      default: try reader.skipValue()
      }
    }
    try asked["InputFormatOptions"]?["Csv"]?.eachMember { (member, reader) throws(ItemError) in
      switch member {
      case "Delimiter": delimiter = try reader.readText()
      case "HeaderList": headers = try reader.readList { (reader) throws(ItemError) in try reader.readString() }
      default: try reader.skipValue()
      }
    }
  }

  /// Returns the table to make.
  func check(in region: String) throws(APIError) -> TableDefinition {
    try checkModel()
    try source.checkChoices()
    if asked["InputFormatOptions"]?["Csv"] != nil, format != "CSV" {
      throw .invalidRequest("Unsupported InputFormatOptions for the given input format: \(format ?? "").")
    }
    let json: [UInt8] = JSONWriter.answer { $0.echo(Self.tableMembers, of: asked["TableCreationParameters"]) }
    let table: TableDefinition = try json.withUnsafeBufferPointer(TableRequest.parse).definition(in: region)
    guard let headers else { return table }
    guard Set(headers).count == headers.count else { throw .invalidRequest("HeaderList has a name twice") }
    if let key: KeyAttribute = table.key.attributes.first(where: { !headers.contains($0.name) }) {
      throw .invalidRequest("HeaderList does not name the key attribute \(key.text)")
    }
    return table
  }

  /// - Parameter bytes: unpacked.
  func reader(of bytes: any ByteSource, named name: String, for table: TableDefinition) -> any FileRecordReader {
    let layout: CSVLayout = CSVLayout(
      delimiter: delimiter?.utf8.first, names: headers, keys: table.key.attributes.map(\.name),
      types: Dictionary(table.attributes.map { ($0.name, $0.type) }) { first, _ in first })
    return (FileFormat(rawValue: format ?? "") ?? .json).reader(
      of: bytes, named: name, compression: .none, layout: layout)
  }

  private func checkModel() throws(APIError) {
    var violations: Violations = Violations()
    violations.checkToken(token)
    violations.require(asked["S3BucketSource"] != nil, at: "s3BucketSource")
    if asked["S3BucketSource"] != nil { source.checkModel(&violations, at: "s3BucketSource.") }
    violations.require(format != nil, at: "inputFormat")
    violations.check(format, at: "inputFormat", isOneOf: ["DYNAMODB_JSON", "ION", "CSV"])
    if let delimiter, ![",", ";", ":", "|", "\t", " "].contains(delimiter) {
      violations.add(
        delimiter, at: "inputFormatOptions.csv.delimiter", #"satisfy regular expression pattern: [,;:|\t ]"#)
    }
    violations.checkLength(delimiter, at: "inputFormatOptions.csv.delimiter", min: 1, max: 1)
    let shown: String = (headers ?? []).map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
    violations.checkCount(
      headers?.count, shown: "[\(shown)]", at: "inputFormatOptions.csv.headerList", min: 1, max: 255)
    violations.check(compression, at: "inputCompressionType", isOneOf: Self.compressions)
    violations.require(asked["TableCreationParameters"] != nil, at: "tableCreationParameters")
    try violations.throwIfAny()
  }
}
