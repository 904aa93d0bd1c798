internal import Client
internal import Records
package import ServiceKit
package import Settings

package struct FilingSettings: Sendable {
  static let bucketKey = SettingKey(
    "bucket", .text("a bucket's name"), default: DocumentBucket.defaultName,
    "For documents. It is made if it is missing.")
  static let fontKey = SettingKey(
    "font", .text("a TrueType file"), default: "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf", "The font of reports."
  )
  package static let keys =
    [
      SettingKey("endpoint", .text("http://host:port[,…]"), "The DynamoDB API."),
      SettingKey("region", .text("a region name"), default: "us-east-1", "The region that requests are signed for."),
      SettingKey("table", .text("a table's name"), default: RecordTable.defaultName, "The department's table."),
      SettingKey("documents", .text("http://host:port"), "The S3 API."), bucketKey, fontKey,
    ] + ProcessSettings.keys(name: "filing")

  package let endpoint: String
  package let region: String
  package let table: String
  package let documents: String
  package let bucket: String
  package let font: String
  package let process: ProcessSettings

  package init(_ section: SettingsSection) throws {
    (endpoint, region, table) = (try section.text("endpoint"), try section.text("region"), try section.text("table"))
    (documents, bucket, font) = (try section.text("documents"), try Self.bucket(section), try section.text("font"))
    process = try ProcessSettings(section)
    if Endpoint(documents) == nil {
      throw section.refusal(of: "documents", "takes a URL, such as http://127.0.0.1:9000")
    }
  }

  static func bucket(_ section: SettingsSection) throws(SettingsError) -> String {
    let name = try section.text("bucket")
    guard BucketName.isValid(name) else { throw section.refusal(of: "bucket", "takes \(BucketName.form)") }
    return name
  }
}
