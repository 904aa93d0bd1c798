internal import DocumentKit
internal import Items
package import OS
package import ServiceKit
package import Settings
internal import TimeZones

package struct ImagingService: ServiceDescriptor {
  package static let role = "imaging"
  package static let summary = "Takes and serves DICOM images: gantry imaging."
  package static let duty = ServiceDuty.writes
  package static let ports = ["port", "dicomPort"]
  package static let keys =
    ports.map(SettingKey.port) + ImagingSettings.storeKeys + [
      SettingKey("orders", .text("a table's name"), default: "the gateway's table", "Studies join its orders."),
      DICOMSender.listKey, ReportAddress.listKey, CoordinatorSettings.corsOriginsKey,
    ] + ImageLinks.keys(defaultDICOMweb: "the service's own")

  /// What the board and FHIR link to.
  package static func links(in topology: TopologyFacts) throws(SettingsError) -> ImageLinks {
    let section = try topology.file.section(key, keys: keys + ProcessSettings.keys(name: role).prefix(1))
    return try section.map(ImageLinks.init) ?? ImageLinks()
  }

  package static func headline(_ process: RunningService) -> String? {
    """
    Images (C-STORE\(process.usesTLS ? " over TLS" : "")): \(process.details["dicom"] ?? "")
    Images (DICOMweb, boto3):  export AWS_ENDPOINT_URL_MEDICAL_IMAGING=\(process.details["endpoint"] ?? "") \
    AWS_DISABLE_HOST_PREFIX_INJECTION=true
    """
  }

  package static func checkInstallation() throws(CommandError) { _ = try DICOMProgram.path() }

  private let storage: ServiceStorage
  private let instanceMiBMax: Int
  private let doseThresholds: DoseThresholds
  private let senders: [DICOMSender]
  private let reportAddresses: [ReportAddress]
  private let corsOrigins: [String]
  private let timeZone: String?

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    storage = try ServiceStorage(of: Self.key, section, in: topology, content: "pixels")
    timeZone = try topology.file.given(SiteZone.key.name)
    instanceMiBMax = try section.integer("instanceMiBMax")
    doseThresholds = try DoseThresholds(section)
    corsOrigins = try section.texts("corsOrigins")
    try CoordinatorSettings.checkOrigins(corsOrigins, file: section.file)
    senders = try DICOMSender.list(in: section, showCertificates: false)
    _ = try ImageLinks(section)
    reportAddresses = try ReportAddress.list(in: section)
  }

  package var tables: [ServiceTable] { storage.tables }

  package var rights: [TableRight] {
    let own: [TableRight] = [
      .awaitArchive(storage.table), .guardService("medical-imaging"), .importFromBuckets,
      .writeJobResults("DicomImport"),
    ]
    return storage.rights + own + (storage.orders.map { [.write($0)] } ?? [])
  }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    storage.settings(at: place) + [
      .init("instanceMiBMax", instanceMiBMax),
      .init(DoseThresholds.key.name, yaml: doseThresholds.json.compact),
      .init("listen", place.addresses["port"]), .init("dicom", place.addresses["dicomPort"]),
      .init("certificate", place.certificate), .init("corsOrigins", corsOrigins), .init(SiteZone.key.name, timeZone),
      .init("senders", yaml: senders.isEmpty ? nil : JSONValue.array(senders.map(\.json)).compact),
      .init("reportTo", yaml: reportAddresses.isEmpty ? nil : JSONValue.array(reportAddresses.map(\.json)).compact),
    ]
  }

  package func details(at place: ServicePlace) -> [String: String] {
    ["endpoint": place.url(of: Self.role), "dicom": place.addresses["dicomPort"]].compactMapValues { $0 }
  }
}
