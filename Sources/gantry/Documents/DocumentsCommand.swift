internal import ArgumentParser
internal import DocumentKit
internal import ServiceKit

struct DocumentsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "documents", abstract: "Serves documents over the S3 API, and moves them through storage tiers.",
    discussion: """
      Examples:
        gantry documents --folder documents.d --day-seconds 1
        aws --endpoint-url http://127.0.0.1:9000 s3 mb s3://reports
        gantry documents usage
      """,
    subcommands: [ServeDocumentsCommand.self, DocumentUsageCommand.self, RepairDocumentsCommand.self],
    defaultSubcommand: ServeDocumentsCommand.self)
}

struct ServeDocumentsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve", abstract: "Prints its address, and serves until it is stopped.",
    discussion: """
      TLS, encryption, backups and tiers in an S3 engine need a settings file.
      Examples:
        gantry documents --endpoint http://127.0.0.1:8000 --folder documents.d
        gantry documents --config documents.yaml
      """)

  @Option(help: ArgumentHelp("The DynamoDB API for the catalogue.", valueName: "url[,url…]"))
  var endpoint = DefaultEndpoint.url
  @Option(help: "The region that requests are signed for.") var region: String?
  @Option(help: "The catalogue. It is made if it is missing.") var table = DocumentSettings.defaultTable
  @Option(help: "Where the bytes lie.") var folder: String?
  @Option(help: ArgumentHelp("Where S3 is served; port 0: a free one.", valueName: "host:port"))
  var listen = DocumentSettings.defaultListen
  @Option(help: ArgumentHelp("A day of lifecycle rules and restores.", valueName: "seconds")) var daySeconds = 86_400.0
  @OptionGroup var service: ServiceOptions

  func run() throws {
    try service.run("documents", keys: DocumentSettings.keys, read: DocumentSettings.init(_:)) {
      guard let folder else { throw ValidationError("Say where the bytes lie: --folder DIR, or --config FILE.") }
      return [
        .init("endpoint", endpoint), .init("region", RequestRegion.name(region, endpoint)), .init("table", table),
        .init("folder", folder), .init("listen", listen), .init("daySeconds", yaml: "\(daySeconds)"),
      ]
    }
  }
}
