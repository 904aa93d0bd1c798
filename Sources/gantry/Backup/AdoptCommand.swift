internal import ArgumentParser
internal import Client
internal import DocumentKit
internal import Environment
internal import Lifecycle
internal import Losses
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

struct AdoptCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "adopt", abstract: "Gives a running cluster a new archive, after the old one is lost.",
    discussion: """
      A cluster remembers its archive, and writes nothing to another one. This command accepts the place that the \
      setting 'archive' names now, copies every store there, and verifies the copy. Recovery periods begin anew. \
      To keep them, copy the old archive to that place instead.
      On several hosts, run it once in each region, as the node's user. The nodes then copy the tables by themselves.
      Examples:
        gantry backup adopt
        gantry backup adopt --config /etc/gantry/node.yaml
      """)

  /// For so long, the command waits for the stores' first copies.
  private static let patience = Duration.seconds(600)
  private static let pause = Duration.seconds(2)

  @Option(help: ArgumentHelp("On several hosts: the settings of one of the region's nodes.", valueName: "file"))
  var config: String?
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: ClusterOptions

  func run() async throws {
    if let config { return try adoptOnHost(config) }
    let folder = try options.folder()
    guard folder.isLocked() else {
      throw CommandError("the cluster does not run; first run: \(folder.command("up --detach --without-archive"))")
    }
    let topology = try ClusterState.load(folder)?.lastTopology ?? "FILE"
    try adopt(folder.archives, otherwise: ArchiveAdmission.adviceToReplace(folder, topology))
    try ErasureList.archive(in: folder)
    let report = try await fill(folder)
    Terminal.print(options.json ? report.json : report.text)
    if let failure = report.failure { throw CommandError(failure) }
  }

  private func adoptOnHost(_ config: String) throws {
    let node = try NodeSettings.load(path: config, insecureListen: true, enableFaults: true)
    guard let archive = node.claimedArchive(settingsPath: try Files.resolved(config)) else {
      throw CommandError("\(config) names no archive")
    }
    try adopt(
      [archive], otherwise: "To take it all the same, run: gantry backup take-over --config \(ShellWord.quoted(config))"
    )
    let advice = "Wait until `gantry backup list` shows recovery for each table. Then run `gantry documents repair`."
    let answer = ["archive": archive.description, "cluster": node.cluster]
    Terminal.print(options.json ? JSONCoding.encode(answer) : "The cluster's archive is now \(archive). \(advice)")
  }

  /// - Parameter otherwise: what else to do with the archive of another cluster.
  private func adopt(_ archives: [ArchiveSettings], otherwise: String) throws {
    var doubted: [ArchiveOwnership] = []
    var losses: [Loss] = []
    for archive in archives {
      guard let ownership = ArchiveOwnership(archive), try ownership.doubt() != nil else { continue }
      doubted.append(ownership)
      losses.append(Loss(.forget, "the recovery periods and backups that \(archive) lacks", .named))
      guard try ownership.hasOtherOwner() else { continue }
      let advice = "name an empty place under 'archive'. \(otherwise)"
      losses.append(Loss(.overwrite, "the backup of another cluster in \(archive)", .lastCopy(advice: advice)))
    }
    try loss.approve(losses, asJSON: options.json)
    for ownership in doubted {
      try ownership.adopt()
      try ownership.require()
    }
  }

  /// Nodes and supervisor notice by themselves what the archive lacks. Documents need a repair.
  private func fill(_ folder: DataFolder) async throws -> VerifiedStores {
    let documents = try ClusterDocuments(of: folder)
    let deadline = ContinuousClock.now + Self.patience
    while true {
      try await documents?.refillArchive()
      let report = try await WholeVerification(data: folder.path, topology: nil, region: nil, masterKey: nil).run()
      // Nobody makes a lost backup again.
      let isSettled = report.failedStores.allSatisfy { $0 == "backups" || $0 == "archive" }
      if isSettled || .now > deadline { return report }
      Terminal.note("waiting for the first copies: \(report.failedStores.joined(separator: ", "))")
      try await TaskTimer.sleep(for: Self.pause)
    }
  }
}
