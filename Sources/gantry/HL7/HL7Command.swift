internal import ArgumentParser
internal import Client
internal import DepartmentKit
internal import DocumentKit
internal import Gateway
internal import Logging
internal import Records
internal import Runtime
internal import ServiceKit
internal import Settings
internal import Streams
internal import Telemetry
internal import TimeZones

struct HL7Command: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "hl7", abstract: "Takes HL7 v2 messages over MLLP and writes them to a department's table.",
    discussion: """
      Start a gateway, send it messages, and see which were refused:
        gantry hl7 --endpoint http://127.0.0.1:8000 --listen 127.0.0.1:2575
        gantry hl7 day --messages 100 > day.hl7
        gantry hl7 send day.hl7
        gantry hl7 kept
      """,
    subcommands: [
      RunGatewayCommand.self, SendMessagesCommand.self, KeptMessagesCommand.self, ResendMessagesCommand.self,
      IdentityConflictsCommand.self, AdoptPatientsCommand.self, SyntheticDayCommand.self, ConsentCommand.self,
    ], defaultSubcommand: RunGatewayCommand.self)
}

/// Where the department's table is.
struct GatewayOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("The gateway's settings, with its senders and TLS. Options override it.", valueName: "file"))
  var config: String?
  @Option(
    help: ArgumentHelp("If one endpoint fails, the next is used. \(DefaultEndpoint.help)", valueName: "url[,url…]"))
  var endpoint: String?
  @Option(
    help: ArgumentHelp("The Streams API, if it differs. Derived for Amazon's endpoints.", valueName: "url[,url…]"))
  var streamsEndpoint: String?
  @Option(help: "The department's table. Default: \(RecordTable.defaultName).") var table: String?
  @Option(help: "The region that requests are signed for.") var region: String?

  func api(_ settings: GatewaySettings) -> (url: String, region: String) {
    let url = endpoint ?? settings.endpoint ?? DefaultEndpoint.url
    return (url, RequestRegion.name(region ?? settings.region, url))
  }

  func open(_ settings: GatewaySettings) throws -> RecordTable {
    let (url, scope) = api(settings)
    let service = try ServiceConnection(
      endpoint: url, streamsEndpoint: streamsEndpoint ?? settings.streamsEndpoint, region: scope)
    return RecordTable(table ?? settings.table, service.client)
  }

  /// Runs a command's work once the table is known to be there.
  func withTable(_ body: (GatewaySettings, RecordTable) async throws -> Void) async throws {
    let settings: GatewaySettings = try GatewaySettings(path: config)
    let table: RecordTable = try open(settings)
    try await table.check()
    try await body(settings, table)
  }
}

/// Where the documents of messages are kept.
struct DocumentBucketOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The S3 API that keeps PDFs and scans. Default: they are not kept.", valueName: "url"))
  var documents: String?
  @Option(help: "Their bucket. Default: \(FilingService.defaultBucket).") var bucket: String?

  func open(_ settings: GatewaySettings, _ options: GatewayOptions, _ logger: Logger) throws -> DocumentBucket? {
    if let bucket, !BucketName.isValid(bucket) { throw ValidationError("--bucket takes \(BucketName.form).") }
    guard let url = documents ?? settings.documents else {
      if bucket != nil { throw ValidationError("--bucket needs --documents.") }
      return nil
    }
    return try DocumentBucket(
      bucket ?? settings.bucket, endpoint: url, region: options.api(settings).region, logger: logger)
  }
}

struct RunGatewayCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "run", abstract: "Runs the gateway until it is stopped.",
    discussion: """
      Examples:
        gantry hl7 --endpoint http://127.0.0.1:8000 --listen 127.0.0.1:2575
        gantry hl7 --config gateway.yaml
      """)

  @OptionGroup var options: GatewayOptions
  @OptionGroup var store: DocumentBucketOptions
  @OptionGroup var site: TimeZoneOption
  @Option(help: ArgumentHelp("Where senders connect. Default: 127.0.0.1:2575.", valueName: "host:port"))
  var listen: String?
  @Flag(help: "Create the table, with its indexes and stream, if it is missing.") var createTable: Bool = false
  @Flag(help: "Listen off loopback without TLS and a check of the senders.") var insecureListen: Bool = false
  @Flag(help: "Log one JSON object a line.") var json: Bool = false
  @Flag(help: "Print every key of a settings file with its meaning, then exit.") var printConfig: Bool = false

  func run() throws {
    if printConfig { return Terminal.print(GatewaySettings.printConfig) }
    if let listen, HostPort(listen) == nil {
      throw ValidationError("--listen takes host:port, such as 127.0.0.1:2575.")
    }
    var settings: GatewaySettings = try GatewaySettings(path: options.config)
    settings.listen = listen ?? settings.listen
    settings.timeZone = site.zone ?? settings.timeZone
    settings.insecureListen = insecureListen || settings.insecureListen
    var process = ServiceProcess(settings.process, logsJSON: json)
    let table: RecordTable = try options.open(settings)
    let desk = MessageDesk(
      settings, table, &process.registry, process.logger, bucket: try store.open(settings, options, process.logger))
    let server: GatewayServer = GatewayServer(settings, table, desk)
    if let url = store.documents ?? settings.documents {
      try DocumentProbes.add(store: url, http: HTTPClient(), isVital: false, to: process.health)
    }
    try process.run {
      server.isReady
    } work: { [createTable, logger = process.logger] in
      if createTable {
        try await table.create { logger.notice("the table does not serve yet", metadata: ["state": "\($0)"]) }
      }
      try await server.run()
    }
  }
}

struct AdoptPatientsCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "adopt", abstract: "Links patients from other applications, so that HL7 messages find them.",
    discussion: "Example:\n  gantry hl7 adopt --authority GENERAL")

  @OptionGroup var options: GatewayOptions
  @Option(help: "The assigning authority of the profiles' attribute mrn.") var authority: String
  @Flag(help: "Print the result as JSON.") var json: Bool = false

  func run() async throws {
    try await options.withTable { (_: GatewaySettings, table: RecordTable) in
      let (adopted, conflicts): (Int, [String]) = try await table.adoptPatients(of: authority)
      Terminal.print(json ? #"{"adopted":\#(adopted),"conflicts":\#(conflicts.count)}"# : "\(adopted) patients adopted")
      for id: String in conflicts { Terminal.fail("the mrn of \(id) belongs to another patient; give it a new one") }
      if !conflicts.isEmpty { throw ExitCode.failure }
    }
  }
}
