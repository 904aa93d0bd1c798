internal import Client
internal import DepartmentKit
internal import Records
package import ServiceKit
package import Settings
package import TimeZones

package struct FilingSettings: Sendable {
  package static let keys =
    [
      SettingKey("endpoint", .text("http://host:port[,…]"), "The DynamoDB API."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "us-east-1", "The region that requests are signed for."),
      SettingKey("table", .text("a table's name"), default: RecordTable.defaultName, "The department's table."),
      SettingKey("documents", .text("http://host:port"), "The S3 API."), FilingService.bucketKey, FilingService.fontKey,
      SiteZone.key,
    ] + ProcessSettings.keys(name: "filing")

  package let endpoint: String
  package let streamsEndpoint: String?
  package let region: String
  package let table: String
  package let documents: String
  package let bucket: String
  package let font: String
  package let timeZone: TimeZoneRules?
  package let process: ProcessSettings

  package init(_ section: SettingsSection) throws {
    (endpoint, region, table) = (try section.text("endpoint"), try section.text("region"), try section.text("table"))
    streamsEndpoint = try section.given("streamsEndpoint")
    documents = try section.text("documents")
    bucket = try FilingService.bucket(section)
    font = try section.text("font")
    timeZone = try SiteZone.read(section)
    process = try ProcessSettings(section)
    if Endpoint(documents) == nil {
      throw section.refusal(of: "documents", "takes a URL, such as http://127.0.0.1:9000")
    }
  }
}
