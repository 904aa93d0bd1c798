internal import ArgumentParser
internal import Items
internal import Lifecycle
internal import Losses
internal import Node
internal import OS
internal import Restoring
internal import Runtime
internal import Settings
internal import Topology

struct SalvageCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "salvage", abstract: "Rebuilds a region from the nodes that are left after most disks were lost.",
    discussion: """
      Acknowledged writes that the survivors had not received are lost, and the last transactions may be applied in part. \
      So use it only if the other disks are gone for good. The old data directories are kept, and other regions keep \
      serving. It refuses if the archive has newer changes. If the command is interrupted, run it again.
      Examples:
        gantry cluster salvage --dry-run
        gantry cluster salvage --region eu-west-1 --data /srv/gantry
        gantry cluster salvage --config n1.yaml --out /srv/salvaged
      """)

  @Option(help: ArgumentHelp("The region. Default: the only one that has lost a majority.", valueName: "name"))
  var region: String?
  @Flag(help: "Keep replicas of global tables as tables of their own. By default the other regions fill new ones.")
  var separateGlobalTables = false
  @Flag(help: "Go on although the archive has changes that the survivors lack.")
  var ignoreArchive = false
  @Option(help: ArgumentHelp("On several hosts: the settings of a stopped survivor. Name each.", valueName: "file"))
  var config: [String] = []
  @Option(help: ArgumentHelp("With --config: an empty folder for the new data directories.", valueName: "dir"))
  var out: String?
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: ClusterOptions

  func validate() throws {
    if config.isEmpty != (out == nil) { throw ValidationError("--config and --out need each other.") }
    if out != nil, region != nil { throw ValidationError("With --config the settings name the region.") }
  }

  func run() async throws {
    if let out { return try salvage(into: out) }
    let folder = try options.folder()
    let cluster = try await ClusterSalvage(folder) { Terminal.note($0) }
    let unfinished = try cluster.unfinished().first { region == nil || $0 == region }
    if let unfinished {
      Terminal.note("the salvage of \(unfinished) has begun already")
      try loss.approve([], asJSON: options.json)
    }
    let name = try unfinished ?? prepare(cluster, ClusterSalvage.regions(of: folder))
    // The survivors may have missed an erasure.
    try ErasureReplay.noteDue(in: folder)
    show(SalvageReport(json: try cluster.install(name)))
    try await cluster.resume(name)
    if folder.isLocked(), let erasures = await ErasureReplay.run(in: folder) {
      guard erasures.status != .failed else { throw CommandError(erasures.detail) }
      Terminal.note(erasures.line)
    }
    Terminal.note("to compare the other stores with the salvaged tables, run: \(folder.command("check --repair"))")
  }

  /// Returns the region.
  private func prepare(_ cluster: ClusterSalvage, _ regions: [String: [NodeSettings]]) throws -> String {
    let source = try choose(among: regions)
    try cluster.requirePlainFolders(of: source.nodes)
    try loss.approve(losses(source) + cluster.losses(of: source.nodes), asJSON: options.json)
    try cluster.prepare(source.region, nodes: source.nodes) {
      try write(source, into: cluster.newDataPath, cluster: nil, gaps: cluster.triggerGaps(in: source.region)).json
    }
    return source.region
  }

  private func choose(among regions: [String: [NodeSettings]]) throws -> SalvageSource {
    let named = try regions.filter { region == nil || $0.key == region }.values.map(SalvageSource.init)
    guard let first = named.first else {
      throw CommandError("\(options.data) has no node of \(region ?? "any region")", exitCode: region == nil ? 1 : 2)
    }
    let lost = named.filter { !$0.census.hasEveryMajority }
    guard lost.count <= 1 else {
      throw CommandError(
        "\(lost.map(\.region).sorted().joined(separator: " and ")) have lost a majority; name one with --region. If no "
          + "region can fill the global tables, add --separate-global-tables")
    }
    return lost.first ?? first
  }

  /// No supervisor keeps old nodes out here, so the region gets a new id.
  private func salvage(into out: String) throws {
    guard Files.names(in: out).isEmpty else { throw CommandError("\(out) is not empty; name a new folder") }
    let settings = try config.map { try NodeSettings.load(path: $0, insecureListen: true, enableFaults: false) }
    guard Set(settings.map(\.cluster)).count == 1, Set(settings.map(\.node)).count == settings.count else {
      throw ValidationError("--config takes different nodes of one region.")
    }
    let source = try SalvageSource(settings)
    try loss.approve(losses(source), asJSON: options.json)
    show(try write(source, into: { "\(out)/\($0)" }, cluster: ClusterSalvage.newClusterID(), gaps: nil))
  }

  private static let lostQuorum = CommandError(
    "the quorum of strong tables cannot be salvaged, but each region has a copy of its items. Stop its three nodes, move "
      + "their data directories away, and start them. Then delete the other replicas of each strong table from the region "
      + "with the newest items, and create them again. Writes that had not reached that region are lost")

  /// - Throws: if the region needs no salvage, or cannot have one.
  private func losses(_ source: SalvageSource) throws -> [Loss] {
    let survivors = source.census.survivors.map(\.name).joined(separator: ", ")
    guard !source.census.hasEveryMajority else {
      throw CommandError(
        "every shard still has a majority of its copies, so nothing was changed. Start \(survivors), and start or "
          + "replace the other nodes. If a data directory is unusable, move it away and run this command again")
    }
    guard source.region != QuorumSettings.regionName else { throw Self.lostQuorum }
    try source.census.requireCopies()
    let writes =
      "acknowledged writes in \(source.region) that \(survivors) had not received, also parts of transactions and "
      + "changes of users and policies"
    var losses = [Loss(.forget, writes, .named), Loss(.forget, "the stream records of \(source.region)", .named)]
    if source.hasOtherRegions, !separateGlobalTables {
      losses.append(
        Loss(.overwrite, "its replicas of global tables with those of other regions", .copied("in TABLE.salvaged")))
    }
    return losses + [lossAgainstArchive(source)].compactMap(\.self)
  }

  /// The archive may be lost too, and that must not hinder a salvage.
  private func lossAgainstArchive(_ source: SalvageSource) -> Loss? {
    do {
      var comparison = try SourceComparison(source, includesReplicas: separateGlobalTables)
      comparison?.dataFlag = options.dataFlag
      return comparison?.salvageLoss(isAccepted: ignoreArchive)
    } catch {
      return Loss(.forget, "any newer changes in the archive, which could NOT be compared (\(error))", .named)
    }
  }

  private func write(_ source: SalvageSource, into path: (String) -> String, cluster: String?, gaps: TriggerGaps?)
    throws -> SalvageReport
  {
    let outcome = try source.salvage(
      into: path, cluster: cluster, atMs: UInt64(BackupTime.now.milliseconds), separatesReplicas: separateGlobalTables
    ) { Terminal.note($0) }
    return SalvageReport(outcome, region: source.region, cluster: cluster, gaps: gaps)
  }

  private func show(_ report: SalvageReport) { Terminal.print(options.json ? report.json.compact : report.text) }
}
