internal import Admin
internal import ArgumentParser
internal import Client
internal import OS
internal import PostgreSQL
internal import Settings
internal import Sink
internal import Topology

struct RebindCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rebind", abstract: "Lets another table of the same name take a mirror over.",
    discussion: """
      A mirror belongs to one table. A sink exits with an error if it finds a different table of the same name. After \
      rebind, the next sink loads the new table. Items that it lacks or has otherwise move to gantry_former_items. \
      What was written by SQL stays. An empty table is refused: at once with --data or --endpoint, otherwise by the sink.
      Examples:
        gantry sink rebind --table ris-patient-tracking --data .gantry
        gantry sink rebind --table ris-patient-tracking --postgres postgresql://gantry@127.0.0.1:5432/ris
      """)

  @Option(help: "The table's name.") var table: String
  @Option(help: ArgumentHelp("A running cluster's folder. It gives the database, API and keys.", valueName: "dir"))
  var data: String?
  @Option(help: ArgumentHelp("The database, without its password.", valueName: "url")) var postgres: String?
  @Option(help: ArgumentHelp("The API with the new table, as for the sink.", valueName: "url[,url…]")) var endpoint:
    String?
  @Option(help: "The region that requests are signed for.") var region: String?
  @Flag(help: "Accept a new table that is empty.") var allowEmpty = false
  @OptionGroup var loss: LossOptions

  func validate() throws {
    guard (data == nil) != (postgres == nil) else { throw ValidationError("Give either --data or --postgres.") }
    if data != nil, endpoint != nil || region != nil {
      throw ValidationError("--data excludes --endpoint and --region.")
    }
  }

  func run() async throws {
    let folder = try data.map { try DataFolder(existing: $0) }
    let sink = try folder.map(sinkSettings)
    let target = try PostgresTarget(sink?.postgres ?? PostgresOption.taken(postgres ?? ""))
    if let warning = target.warning { Terminal.note("gantry: warning: \(warning)") }
    let administrator = try folder.map { try UsersClient(of: $0, region: sink?.region) }
    let contents = try await MirrorContents.read(target, table: table)
    let isEmptied = allowEmpty ? false : try await wouldEmpty(target, administrator)
    try loss.approve(MirrorLosses.rebind(table, contents, wouldEmpty: isEmptied), asJSON: false)
    try await TableBinding.release(table, target, allowsEmpty: allowEmpty)
    Terminal.print("the mirror is no longer bound to the old table; the next sink will bind it to the table \(table)")
  }

  private func sinkSettings(in folder: DataFolder) throws -> SinkSettings {
    for sink in try ClusterDescription.ofRunning(folder).processes where sink.role == .sink {
      let settings = try SinkSettings.load(path: folder.settingsPath(of: sink.name))
      if settings.table == table { return settings }
    }
    throw CommandError("the cluster in \(folder.path) has no sink for the table \(table)")
  }

  private func wouldEmpty(_ target: PostgresTarget, _ administrator: UsersClient?) async throws -> Bool {
    let table = table
    if let administrator {
      return try await HTTPClient.during { http in
        let client = DynamoClient(
          endpoints: administrator.endpoints, region: administrator.region, credentials: administrator.credentials,
          http: http)
        return try await TableBinding.wouldEmpty(table, target, client: client)
      }
    }
    guard let endpoint else { return false }
    do {
      return try await TableBinding.wouldEmpty(
        table, target, endpoint: endpoint, region: RequestRegion.name(region, endpoint))
    } catch {
      Terminal.note("the table cannot be read, so the sink will check that it is not empty: \(error)")
      return false
    }
  }
}
