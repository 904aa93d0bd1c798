package import ServiceKit
package import Settings
package import TimeZones

/// The settings file of `gantry imaging`.
package struct ImagingSettings: Sendable {
  /// It gets what arrives by C-STORE, and DICOMweb serves it without `/datastore/ID`.
  package static let defaultDatastore = "00000000000000000000000000000001"
  package static let defaultListen = "127.0.0.1:8042"
  /// Of the table and of the bucket.
  package static let defaultName = "ris-images"

  /// A topology has these too.
  static let storeKeys = [
    SettingKey("table", .text("a table's name"), default: defaultName, "The index, with the keys PK and SK."),
    SettingKey("bucket", .text("a bucket's name"), default: defaultName, "It is made if it is missing."),
    SettingKey("instanceMiBMax", .integer(unit: "MiB", 1...2_047), default: "512", "Of an instance, also unpacked."),
    DoseThresholds.key,
  ]

  package static let keys =
    [
      SettingKey("endpoint", .text("URL[,URL…]"), "The DynamoDB API that has the index."),
      SettingKey.streamsEndpoint,
      SettingKey("region", .text("a region name"), default: "us-east-1", "The region that requests are signed for."),
      SettingKey("documents", .text("http://host:port"), "The S3 API that has the pixels."),
      SettingKey("createTable", .flag, default: "true", "Makes the index if it is missing."),
      SettingKey("orders", .text("a table's name"), default: "none", "The department's table, which studies join."),
      CoordinatorSettings.corsOriginsKey, SiteZone.key,
    ] + storeKeys + ListenSettings.keys(of: "HTTP", default: defaultListen) + DICOMPortSettings.keys
    + ProcessSettings.keys(name: "imaging")

  package let process: ProcessSettings
  package let web: ListenSettings
  package let endpoint: String
  package let streamsEndpoint: String?
  package let region: String
  package let documents: String
  package let table: String
  package let createsTable: Bool
  package let bucket: String
  package let orders: String?
  package let instanceBytesMax: Int
  package let doseThresholds: DoseThresholds
  package let timeZone: TimeZoneRules?
  package let dicom: DICOMPortSettings

  /// Certificate, key and authorities, as `gantry-dicom` takes them. An empty text stands for none.
  package var dicomTLSFiles: [String] {
    [web.certificate, web.key ?? web.certificate, dicom.clientAuthorities].map { $0 ?? "" }
  }

  package init(_ section: SettingsSection) throws {
    process = try ProcessSettings(section)
    web = try ListenSettings(section)
    (endpoint, region) = (try section.text("endpoint"), try section.text("region"))
    streamsEndpoint = try section.given("streamsEndpoint")
    (documents, bucket) = (try section.text("documents"), try section.text("bucket"))
    (table, createsTable) = (try section.text("table"), try section.flag("createTable"))
    orders = try section.given("orders")
    instanceBytesMax = try section.integer("instanceMiBMax") << 20
    doseThresholds = try DoseThresholds(section)
    timeZone = try SiteZone.read(section)
    dicom = try DICOMPortSettings(section)
  }
}
