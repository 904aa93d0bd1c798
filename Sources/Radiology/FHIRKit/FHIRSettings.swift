package import ImageKit
package import ServiceKit
package import Settings
package import TimeZones

/// The settings file of `gantry fhir`.
package struct FHIRSettings: Sendable {
  /// It shows the department, and is also served without `/datastore/ID/r4`.
  package static let defaultDatastore = "00000000000000000000000000000001"
  /// Begins the ids that the service derives. Users cannot write such ids in the default datastore.
  package static let derivedPrefix = "ris-"
  package static let erasingAdvice = "The command 'gantry patient erase' removes a patient of the department."
  package static let defaultListen = "127.0.0.1:8090"
  /// Of the table and of the bucket.
  package static let defaultName = "ris-fhir"

  /// A topology has these too.
  static let storeKeys = [
    SettingKey("table", .text("a table's name"), default: defaultName, "It has all writes, under the keys PK and SK."),
    SettingKey(
      "bucket", .text("a bucket's name"), default: defaultName, "For large writes. It is made if it is missing."),
    SettingKey("terms", .texts("files"), default: "[]", "The site's own tables of codes, as CSV."),
  ]

  package static let keys =
    [
      SettingKey("endpoint", .text("URL[,URL…]"), "The DynamoDB API that has the table."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "us-east-1", "The region that requests are signed for."),
      SettingKey("documents", .text("http://host:port"), "The S3 API that has the bucket."),
      SettingKey("postgres", .text("a connection URL"), "The database for the search index."),
      SettingKey("createTable", .flag, default: "true", "Makes the table if it is missing."),
      SettingKey("orders", .text("a table's name"), default: "none", "The department's table, which is shown."),
      CoordinatorSettings.corsOriginsKey, SiteZone.key,
    ] + storeKeys + ImageLinks.keys(defaultDICOMweb: "none") + ListenSettings.keys(of: "HTTP", default: defaultListen)
    + ProcessSettings.keys(name: "fhir")

  package let process: ProcessSettings
  package let web: ListenSettings
  package let endpoint: String
  package let streamsEndpoint: String?
  package let region: String
  package let documents: String
  package let postgres: String
  package let table: String
  package let createsTable: Bool
  package let bucket: String
  package let orders: String?
  package let terms: [String]
  package let links: ImageLinks
  /// For dates and times of a search that name no zone.
  package let timeZone: TimeZoneRules

  package init(_ section: SettingsSection) throws {
    process = try ProcessSettings(section)
    web = try ListenSettings(section)
    (endpoint, region) = (try section.text("endpoint"), try section.text("region"))
    streamsEndpoint = try section.given("streamsEndpoint")
    (documents, bucket) = (try section.text("documents"), try section.text("bucket"))
    (table, createsTable) = (try section.text("table"), try section.flag("createTable"))
    (postgres, orders) = (try section.text("postgres"), try section.given("orders"))
    timeZone = try SiteZone.read(section) ?? .utc
    terms = try section.texts("terms")
    links = try ImageLinks(section)
  }
}
