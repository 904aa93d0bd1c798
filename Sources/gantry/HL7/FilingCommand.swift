internal import ArgumentParser
internal import DepartmentKit
internal import Gateway
internal import Records
internal import ServiceKit

struct FilingCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "filing", abstract: "Writes each signed report of a department's table as a PDF, until it is stopped.",
    discussion: """
      Examples:
        gantry filing --endpoint http://127.0.0.1:8000 --documents http://127.0.0.1:9000
        gantry filing --config filing.yaml
      """)

  @Option(help: ArgumentHelp("The DynamoDB API.", valueName: "url[,url…]")) var endpoint = DefaultEndpoint.url
  @Option(help: "The region that requests are signed for.") var region: String?
  @Option(help: "The department's table.") var table = RecordTable.defaultName
  @Option(help: ArgumentHelp("The S3 API, such as that of gantry documents.", valueName: "url")) var documents: String?
  @Option(help: "It is made if it is missing.") var bucket = FilingService.defaultBucket
  @Option(help: ArgumentHelp("A TrueType font. Default: DejaVu Sans.", valueName: "file")) var font: String?
  @OptionGroup var site: TimeZoneOption
  @OptionGroup var service: ServiceOptions

  func run() throws {
    try service.run("filing", keys: FilingSettings.keys, read: FilingSettings.init(_:)) {
      guard let documents else { throw ValidationError("Say where the PDFs go: --documents URL, or --config FILE.") }
      return [
        .init("endpoint", endpoint), .init("region", RequestRegion.name(region, endpoint)), .init("table", table),
        .init("documents", documents), .init("bucket", bucket), .init("font", font), .init("timeZone", site.name),
      ]
    }
  }
}
