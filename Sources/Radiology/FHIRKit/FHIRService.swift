internal import DocumentKit
internal import ImageKit
package import OS
package import ServiceKit
package import Settings
internal import TimeZones

package struct FHIRService: ServiceDescriptor {
  /// Its name in signatures and policies.
  package static let signingName = "healthlake"

  package static let role = "fhir"
  package static let summary = "Serves FHIR R4 and the HealthLake API: gantry fhir."
  package static let duty = ServiceDuty.writes
  package static let needsPostgres = true
  package static let ports = ["port"]
  package static let keys =
    [.port()] + FHIRSettings.storeKeys + [
      SettingKey("orders", .text("a table's name"), default: "the gateway's table", "The department that it shows."),
      CoordinatorSettings.corsOriginsKey,
    ]

  package static func headline(_ process: RunningService) -> String? {
    process.details["endpoint"].map { "FHIR R4: \($0)   For boto3:  export AWS_ENDPOINT_URL_HEALTHLAKE=\($0)" }
  }

  /// A patient of the department has its partition key, so one search of the trail finds both.
  package static func auditKey(ofPatient id: String) -> String {
    id.hasPrefix(FHIRSettings.derivedPrefix) ? "PATIENT#\(id.dropFirst(FHIRSettings.derivedPrefix.count))" : id
  }

  package static func checkInstallation() throws(CommandError) { _ = try RadiologyProgram.path() }

  private let storage: ServiceStorage
  private let terms: [String]
  private let corsOrigins: [String]
  private let timeZone: String?
  private let links: ImageLinks

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    storage = try ServiceStorage(of: Self.key, section, in: topology, content: "large writes")
    if let orders = storage.orders, !topology.tablesWithStreams.contains(orders) {
      throw topology.file.refusal(of: Self.key, "follows the table \(orders); give that a 'StreamSpecification'")
    }
    timeZone = try topology.file.given(SiteZone.key.name)
    links = try ImagingService.links(in: topology)
    terms = try section.texts("terms").map(section.locate).map(Files.resolvedParents)
    corsOrigins = try section.texts("corsOrigins")
    try CoordinatorSettings.checkOrigins(corsOrigins, file: section.file)
  }

  package var tables: [ServiceTable] { storage.tables }

  package var rights: [TableRight] {
    storage.rights + [.guardService(Self.signingName), .importFromBuckets]
      + ["FHIR_IMPORT", "FHIR_EXPORT"].map { .writeJobResults($0) } + (storage.orders.map { [.write($0)] } ?? [])
  }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    storage.settings(at: place) + [
      .init("postgres", place.postgres), .init("terms", terms), .init("listen", place.addresses["port"]),
      .init("certificate", place.certificate), .init("corsOrigins", corsOrigins), .init(SiteZone.key.name, timeZone),
    ] + links.completed(by: place.url(of: ImagingService.role)).settings
  }

  package func details(at place: ServicePlace) -> [String: String] {
    ["endpoint": place.url(of: Self.role)].compactMapValues { $0 }
  }
}
