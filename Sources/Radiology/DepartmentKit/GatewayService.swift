package import ServiceKit
package import Settings
internal import TimeZones

package struct GatewayService: ServiceDescriptor {
  package static let role = "gateway"
  package static let summary = "Takes HL7 messages: gantry hl7."
  package static let command = ["hl7"]
  package static let duty = ServiceDuty.writes
  package static let ports = ["port"]
  package static let keys = [
    SettingKey("table", .text("a table's name"), "One of the tables above, with the keys PK and SK."), .port(),
  ]

  package static func headline(_ process: RunningService) -> String? {
    "The HL7 gateway (MLLP\(process.usesTLS ? " over TLS" : "")): \(process.address)"
  }

  private let table: String
  private let bucket: String?
  private let timeZone: String?

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    table = try topology.table("table", of: section)
    timeZone = try topology.file.given(SiteZone.key.name)
    bucket = try FilingService.bucket(in: topology)
  }

  package var rights: [TableRight] { [.write(table)] + (bucket.map { [.writeBucket($0)] } ?? []) }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    place.api + [
      .init("table", table), .init("listen", place.addresses["port"]), .init("certificate", place.certificate),
      .init("documents", bucket == nil ? nil : place.url(of: "documents")), .init("bucket", bucket),
      .init(SiteZone.key.name, timeZone),
    ]
  }
}
