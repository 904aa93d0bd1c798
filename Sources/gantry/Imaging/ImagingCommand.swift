internal import ArgumentParser
internal import ImageKit
internal import ServiceKit

struct ImagingCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "imaging", abstract: "Takes DICOM images, and serves them over DICOMweb and the HealthImaging API.",
    discussion: """
      Examples:
        gantry imaging --documents http://127.0.0.1:9000 --orders ris-patient-tracking
        storescu 127.0.0.1 11112 slice.dcm
        curl http://127.0.0.1:8042/studies
      """,
    subcommands: [ServeImagingCommand.self, ImagingReviewCommand.self], defaultSubcommand: ServeImagingCommand.self)
}

struct ServeImagingCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve", abstract: "Prints its addresses, and serves until it is stopped.",
    discussion: """
      TLS, named senders and limits need a settings file.
      Examples:
        gantry imaging --endpoint http://127.0.0.1:8000 --documents http://127.0.0.1:9000
        gantry imaging --config imaging.yaml
      """)

  @Option(help: ArgumentHelp("The DynamoDB API for the index.", valueName: "url[,url…]"))
  var endpoint = DefaultEndpoint.url
  @Option(help: "The region that requests are signed for.") var region: String?
  @Option(help: "The index. It is made if it is missing.") var table = ImagingSettings.defaultName
  @Option(help: ArgumentHelp("The S3 API, such as that of gantry documents.", valueName: "url")) var documents: String?
  @Option(help: "It is made if it is missing.") var bucket = ImagingSettings.defaultName
  @Option(help: ArgumentHelp("The department's table, whose orders studies join.", valueName: "table"))
  var orders: String?
  @Option(help: ArgumentHelp("Where HTTP is served; port 0: a free one.", valueName: "host:port"))
  var listen = ImagingSettings.defaultListen
  @Option(help: ArgumentHelp("Where C-STORE is served; port 0: a free one.", valueName: "host:port"))
  var dicom = DICOMPortSettings.defaultAddress
  @OptionGroup var site: TimeZoneOption
  @OptionGroup var service: ServiceOptions

  func run() throws {
    try service.run("imaging", keys: ImagingSettings.keys, read: ImagingSettings.init(_:)) {
      guard let documents else { throw ValidationError("Say where the pixels go: --documents URL, or --config FILE.") }
      return [
        .init("endpoint", endpoint), .init("region", RequestRegion.name(region, endpoint)), .init("table", table),
        .init("documents", documents), .init("bucket", bucket), .init("orders", orders), .init("listen", listen),
        .init("dicom", dicom), .init("timeZone", site.name),
      ]
    }
  }
}
