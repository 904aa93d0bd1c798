internal import ArgumentParser
internal import Glibc
internal import Lifecycle
internal import OS
internal import ServiceKit
internal import Topology

struct RepairDocumentsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "repair", abstract: "Reads every document, and replaces lost or damaged copies.",
    discussion: """
      The tiers and the archive refill each other. With a master key, it also encrypts what is not encrypted yet. It lists \
      the documents that it cannot repair, and then exits with 1. The service may run meanwhile.
      Examples:
        gantry documents repair
        gantry documents repair --config documents.yaml --json
      """)

  @Option(help: ArgumentHelp("The folder of a local cluster.", valueName: "dir")) var data: String?
  @Option(help: ArgumentHelp("The settings of a service that runs on its own.", valueName: "file")) var config: String?
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    if data != nil, config != nil { throw ValidationError("Give either --data or --config.") }
  }

  func run() throws {
    let flags = json ? ["--json"] : []
    if let config { try RadiologyProgram.run(["repair-documents", "--config=\(config)"] + flags) }
    let folder = try DataFolder(existing: data ?? DataFolder.defaultPath)
    guard let program = try ClusterDocuments(of: folder)?.repairProgram() else {
      throw CommandError(
        "the topology of the cluster in \(folder.path) has no 'documents'; name their settings with --config")
    }
    for (name, value) in program.variables { setenv(name, value, 1) }
    try RadiologyProgram.run(program.arguments + flags)
  }
}
