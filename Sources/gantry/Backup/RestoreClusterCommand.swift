internal import Admin
internal import ArgumentParser
internal import Backups
internal import Client
internal import DocumentKit
internal import Glibc
internal import Lifecycle
internal import Losses
internal import OS
internal import ObjectStores
internal import Restoring
internal import Topology

struct RestoreClusterCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "restore", abstract: "Brings back a cluster from its archive after the nodes have lost their disks.",
    discussion: """
      Starts each lost region with empty nodes, and restores its tables, users and backups. Other regions keep their data, \
      and refill the global tables. Tables that exist are left alone, so you can repeat the command.
      With --discard-nodes and --time, it takes every store back to that time. The present data stays on disk.
      If a node of the lost region still has its data, the command says whether `gantry cluster salvage` loses less.
      An archive has one writer, so a restore beside its living owner is refused. To practise, use --trial.
      On several hosts, start empty nodes with a new cluster id and the old archive, then use --endpoint.
      Examples:
        gantry cluster restore
        gantry cluster restore --region eu-west-1 --discard-nodes --dry-run
        gantry cluster restore --topology my.yaml --data /srv/gantry
        gantry cluster restore --discard-nodes --time 15m
        gantry cluster restore --trial --topology my.yaml --data /srv/trial
        gantry cluster restore --trial --from .gantry --data /srv/trial
        gantry cluster restore --endpoint https://db1:8000 --region eu-central-1 --time 2026-03-01T14:30:05Z
      """)

  @Option(help: ArgumentHelp("A topology file or name. Default: the one that the folder had.", valueName: "file"))
  var topology: String?
  @Option(
    help: ArgumentHelp("Port of the first coordinator; 0: free ports. Default: the one that it had.", valueName: "port")
  )
  var port: UInt16?
  @Option(help: TimeArgument.help) var time: TimeArgument?
  @Flag(help: "Use only point-in-time recovery. Without this, a backup may bring back a table that was deleted.")
  var recoveryOnly: Bool = false
  @Flag(help: "Give up the data that nodes of a restored region still hold. Their folders are renamed, not removed.")
  var discardNodes: Bool = false
  @Flag(help: "Go on if a region's archive is empty. Only its global tables come back, without their policies.")
  var withoutArchive = false
  @Flag(help: "Practise in a new folder: only read the archive, and change nothing outside that folder.")
  var trial = false
  @Option(
    help: ArgumentHelp(
      "With --trial: the real cluster's folder, for its topology, default archive and generated keys.",
      valueName: "folder"))
  var from: String?
  @Flag(help: "Become the archive's writer, although its owner may live. That one can no longer back up.")
  var takeOver = false
  @Flag(help: "Start neither the topology's sink nor its PostgreSQL.") var noSink: Bool = false
  @Option(help: ArgumentHelp("Let the topology's sink write to this PostgreSQL, as for up.", valueName: "url"))
  var postgres: String?
  @Flag(help: "Give each access key its own tables, as for up.") var separateAccessKeys: Bool = false
  @Option(help: ArgumentHelp("Restore into the running cluster with this API, and start nothing.", valueName: "url"))
  var endpoint: String?
  @Option(
    help: ArgumentHelp(
      "A region to restore; repeat it for more. Default without --endpoint: the lost ones.", valueName: "name"))
  var region: [String] = []
  @OptionGroup var waiver: WaiverOptions
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: ClusterOptions

  func validate() throws {
    try time?.requireOneMeaning()
    if let time = time?.value, time > .now {
      throw ValidationError("--time \(time) lies in the future; it is now \(BackupTime.now).")
    }
    if from != nil, !trial { throw ValidationError("--from works only with --trial.") }
    if trial, endpoint != nil {
      throw ValidationError("A trial starts a local cluster: give a --topology that names the archive, not --endpoint.")
    }
    if takeOver, endpoint != nil {
      throw ValidationError("On several hosts, first run: gantry backup take-over --config FILE")
    }
    let startsCluster: Bool = topology != nil || port != nil || discardNodes || noSink || postgres != nil
    if endpoint != nil, startsCluster || separateAccessKeys || !waiver.without.isEmpty {
      throw ValidationError(
        "With --endpoint no cluster is started: give only --region, --time, --recovery-only and --without-archive.")
    }
  }

  func run() async throws {
    var recovery = TableRecovery(time: time?.value, usesBackups: !recoveryOnly)
    recovery.needsArchive = !withoutArchive
    let report: RecoveryReport =
      if let endpoint { try await restore(recovery, at: endpoint) } else { try await restoreHere(recovery) }
    Terminal.print(options.json ? report.json : report.text)
    if let failure: String = report.failure { throw CommandError(failure) }
  }

  private func restoreHere(_ recovery: TableRecovery) async throws -> RecoveryReport {
    let real = try from.map { try DataFolder(existing: $0) }
    let topology = try topology ?? real.flatMap { try ClusterState.load($0) }?.lastTopology
    // The usual advice for a missing folder is `cluster up`, which must not come before a restore.
    guard topology != nil || DataFolder(removed: options.data) == nil else {
      throw CommandError("there is no cluster in \(options.data); give the --topology that names the archive")
    }
    let isNewFolder = DataFolder(removed: options.data) != nil
    let folder: DataFolder = topology == nil ? try options.folder() : try DataFolder(making: options.data)
    // A dry run or a refusal leaves nothing behind. Only an empty folder is removed.
    defer {
      folder.endUnstartedTrial()
      if isNewFolder { rmdir(folder.path) }
    }
    if trial { try folder.beginTrial(of: real) }
    if takeOver, folder.isTrial { throw ValidationError("A trial cannot take the archive over.") }
    var restore: ClusterRestore = try ClusterRestore(folder, topology: topology) { Terminal.note($0) }
    restore.recovery = recovery
    restore.readCopies = readCopies
    restore.compareSources = SourceComparison.reader(of: folder)
    restore.readArchive = { try ArchiveListing.copies(in: openArchive($0), of: $1) }
    restore.regions = region
    restore.publicPort = port.map(Int.init)
    restore.mirror = try MirrorChoice(noSink: noSink, postgres: postgres.map(PostgresOption.taken))
    try restore.mirror.check(for: folder)
    restore.waivers = waiver.waivers(lacksArchive: withoutArchive, takesOver: takeOver)
    restore.closeErasedCharts = { try await ErasureReplay.closeCharts(in: folder) }
    restore.repeatErasures = { await ErasureReplay.run(in: folder) }
    restore.flags = EmulationFlags(separatesAccessKeys: separateAccessKeys)
    restore.discardsNodes = discardNodes
    return try await restore.run { try loss.approve($0, asJSON: options.json) }
  }

  private func restore(_ recovery: TableRecovery, at endpoint: String) async throws -> RecoveryReport {
    let (endpoints, credentials): ([Endpoint], AWSCredentials?) = (
      try Endpoint.optionList(endpoint), try AWSCredentials()
    )
    try loss.approve([], asJSON: options.json)
    let regions: [UsersClient] = (region.isEmpty ? [RequestRegion.name(nil, endpoint)] : region).map {
      UsersClient(endpoints: endpoints, region: $0, credentials: credentials)
    }
    var report = try await HTTPClient.during { http in
      let clients = regions.map { BackupClient($0, http: http) { Terminal.note($0) } }
      var report = try await recovery.run(clients)
      let hasDocuments = report.has(DocumentSettings.defaultTable)
      if let erasures = await ErasureReplay.run(at: clients, hasDocuments: hasDocuments) {
        report.stores.append(erasures)
      }
      return report
    }
    if time != nil, report.allStores.first?.status == .kept {
      throw CommandError("all tables exist, so --time has changed none. Restore into a cluster with empty nodes")
    }
    if report.has(DocumentSettings.defaultTable) {
      report.warning = "The bytes of documents are NOT restored yet. Run: gantry documents repair --config FILE"
    }
    return report
  }
}
