package import OS
package import ServiceKit
package import Settings
internal import TimeZones

package struct FilingService: ServiceDescriptor {
  package static let role = "filing"
  package static let summary = "Writes signed reports as PDFs: gantry filing. With it, the gateway keeps documents too."
  package static let duty = ServiceDuty.writes
  package static let keys = [
    SettingKey("table", .text("a table's name"), "One of the tables above, with the keys PK and SK and a stream."),
    bucketKey, fontKey,
  ]

  package static let defaultBucket = "ris-documents"
  package static let bucketKey = SettingKey(
    "bucket", .text("a bucket's name"), default: defaultBucket, "For documents. It is made if it is missing.")
  package static let fontKey = SettingKey(
    "font", .text("a TrueType file"), default: "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf", "The font of reports."
  )

  package static func checkInstallation() throws(CommandError) { _ = try RadiologyProgram.path() }

  /// Nil if the topology files nothing.
  package static func bucket(in topology: TopologyFacts) throws(SettingsError) -> String? {
    guard let section = try topology.file.section(key, keys: keys + ProcessSettings.keys(name: role).prefix(1)) else {
      return nil
    }
    return try bucket(section)
  }

  package static func bucket(_ section: SettingsSection) throws(SettingsError) -> String {
    let name = try section.text("bucket")
    guard BucketName.isValid(name) else { throw section.refusal(of: "bucket", "takes \(BucketName.form)") }
    return name
  }

  private let table: String
  private let bucket: String
  private let font: String
  private let timeZone: String?

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    table = try topology.table("table", of: section)
    bucket = try Self.bucket(section)
    timeZone = try topology.file.given(SiteZone.key.name)
    font = try section.text("font")
    guard font.hasPrefix("/") else { throw section.refusal(of: "font", "takes a path that begins with /") }
    guard topology.tablesWithStreams.contains(table) else { throw section.refusal(of: "table", "needs a stream") }
    guard topology.file.has("documents") else {
      throw topology.file.refusal(of: Self.key, "needs 'documents' to keep its PDFs")
    }
  }

  package var rights: [TableRight] { [.write(table), .writeBucket(bucket)] }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    place.api + [
      .init("table", table), .init("documents", place.url(of: "documents")), .init("bucket", bucket),
      .init("font", font), .init(SiteZone.key.name, timeZone),
    ]
  }
}
