internal import ArgumentParser
internal import DocumentKit
internal import ServiceKit
internal import Settings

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
  @Option(help: ArgumentHelp("The settings, instead of the options above.", valueName: "file")) var config: String?
  @Flag(help: "Print every key of the settings, then exit.") var printConfig = false
  @Flag(help: "Print the address as JSON, and log one JSON object a line.") var json = false

  func run() throws {
    if printConfig { return Terminal.print(SettingKey.documentation(DocumentSettings.keys, title: "gantry documents")) }
    if let conflict = ProgramArguments.conflictWithConfig(keeping: ["--json"]) { throw ValidationError(conflict) }
    let settings = try config.map { ["--config", $0] } ?? ["--settings", givenSettings()]
    try RadiologyProgram.run(["documents"] + settings + (json ? ["--json"] : []))
  }

  private func givenSettings() throws -> String {
    guard let folder else { throw ValidationError("Say where the bytes lie: --folder DIR, or --config FILE.") }
    let settings: [ServiceSetting] = [
      .init("endpoint", endpoint), .init("region", RequestRegion.name(region, endpoint)), .init("table", table),
      .init("folder", folder), .init("listen", listen), .init("daySeconds", yaml: "\(daySeconds)"),
    ]
    let text = settings.map(\.line).joined()
    do {
      _ = try DocumentSettings(.parse(text, file: "", keys: DocumentSettings.keys))
    } catch let error as SettingsError {
      throw ValidationError(error.message)
    }
    return text
  }
}
