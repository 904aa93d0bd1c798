internal import ArgumentParser
internal import Environment
internal import Losses
internal import OS
internal import ObjectStores
internal import Settings

struct TakeOverCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "take-over", abstract: "Makes a cluster on several hosts the one writer of its region's archive.",
    discussion: """
      The cluster that owned the archive can no longer write to it. Run this as the node's user. For a local cluster, \
      give --take-over to `gantry cluster up` or `gantry cluster restore` instead.
      Example: gantry backup take-over --config /etc/gantry/node.yaml
      """)

  @Option(help: ArgumentHelp("The settings of one of the new owner's nodes.", valueName: "file")) var config: String
  @OptionGroup var loss: LossOptions
  @Flag(help: "Answer in JSON.") var json = false

  func run() throws {
    let node = try NodeSettings.load(path: config, insecureListen: true, enableFaults: true)
    let archive = node.claimedArchive(settingsPath: try Files.resolved(config))
    guard let archive, let ownership = ArchiveOwnership(archive) else {
      throw CommandError("\(config) names no archive, or belongs to a trial")
    }
    try loss.approve([Loss(.overwrite, "the owner of the archive \(archive)", .named)], asJSON: json)
    // An empty place may be a disk that is not mounted. Only `backup adopt` accepts it.
    if try ownership.isUsed() { try ownership.adopt() }
    try ownership.take(getsNewID: false)
    try ownership.require()
    let answer = ["archive": archive.description, "cluster": node.cluster]
    Terminal.print(json ? JSONCoding.encode(answer) : "The archive \(archive) belongs to the cluster \(node.cluster).")
  }
}
