internal import DocumentKit
internal import Items
package import OS
package import ServiceKit
package import Settings

package struct ImagingService: ServiceDescriptor {
  package static let role = "imaging"
  package static let summary = "Takes and serves DICOM images: gantry imaging."
  package static let duty = ServiceDuty.writes
  package static let hasMetrics = true
  package static let ports = ["port", "dicomPort"]
  package static let keys =
    ports.map(SettingKey.port) + ImagingSettings.storeKeys + [
      SettingKey("orders", .text("a table's name"), default: "the gateway's table", "Studies join its orders."),
      DICOMSender.listKey, CoordinatorSettings.corsOriginsKey,
    ]

  package static func headline(_ process: RunningService) -> String? {
    """
    Images (C-STORE\(process.usesTLS ? " over TLS" : "")): \(process.details["dicom"] ?? "")
    Images (DICOMweb, boto3):  export AWS_ENDPOINT_URL_MEDICAL_IMAGING=\(process.details["endpoint"] ?? "") \
    AWS_DISABLE_HOST_PREFIX_INJECTION=true
    """
  }

  package static func checkInstallation() throws(CommandError) { _ = try DICOMProgram.path() }

  private let table: String
  private let bucket: String
  private let orders: String?
  private let instanceMiBMax: Int
  private let senders: [DICOMSender]
  private let corsOrigins: [String]
  private let backsUp: Bool

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    guard let documents = topology.services.lazy.compactMap({ $0 as? DocumentService }).first else {
      throw topology.file.refusal(of: Self.key, "needs 'documents' to keep its pixels")
    }
    (table, bucket, backsUp) = (try section.text("table"), try section.text("bucket"), documents.backsUp)
    orders =
      section.has("orders") ? try topology.table("orders", of: section) : topology.file.value("gateway")?["table"]?.text
    if table == documents.table || table == orders { throw section.refusal(of: "table", "must be a table of its own") }
    if !backsUp, topology.tablesWithRecovery.contains(table) {
      throw section.refusal(of: "table", "would be recovered without pixels; give 'documents' the key 'backup: true'")
    }
    instanceMiBMax = try section.integer("instanceMiBMax")
    corsOrigins = try section.texts("corsOrigins")
    try CoordinatorSettings.checkOrigins(corsOrigins, file: section.file)
    senders = try DICOMSender.list(in: section, showCertificates: false)
  }

  package var tables: [ServiceTable] {
    [ServiceTable(request: DocumentCatalogue.definition(of: table), needsRecovery: backsUp)]
  }

  package var rights: [TableRight] {
    [.write(table), .ownBucket(bucket), .guardImages, .importFromBuckets, .writeImportResults]
      + (orders.map { [.write($0)] } ?? [])
  }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    place.api + [
      .init("table", table), .init("createTable", false), .init("documents", place.url(of: DocumentService.role)),
      .init("bucket", bucket), .init("orders", orders), .init("instanceMiBMax", instanceMiBMax),
      .init("listen", place.addresses["port"]), .init("dicom", place.addresses["dicomPort"]),
      .init("certificate", place.certificate), .init("corsOrigins", corsOrigins),
      .init("senders", yaml: senders.isEmpty ? nil : JSONValue.array(senders.map(\.json)).compact),
    ]
  }

  package func details(at place: ServicePlace) -> [String: String] {
    ["endpoint": place.url(of: Self.role), "dicom": place.addresses["dicomPort"]].compactMapValues { $0 }
  }
}
