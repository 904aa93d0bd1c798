internal import Admin
internal import ArgumentParser
internal import OS

struct CompactCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compact", abstract: "Takes deleted data out of the nodes' files, and returns the space.",
    discussion: """
      Every node writes its shards anew, one at a time, and replaces its journal. The cluster keeps serving. The \
      command then says where deleted data still lies, such as in streams and backups.
      All nodes must run, and each needs free space for a copy of its largest shard. If you interrupt the command, \
      the nodes go on.
      Examples:
        gantry cluster compact
        gantry cluster compact --node n1=10.0.0.1:7200 n2=10.0.0.2:7200 n3=10.0.0.3:7200 \\
          --certificate operator.pem --authority authority.pem
      """)

  @OptionGroup var ports: AdminPortOptions
  @OptionGroup var options: ClusterOptions

  func run() async throws {
    let report = try await ClusterCompaction(ports.reader(options)) { Terminal.note($0) }.run()
    Terminal.print(options.json ? report.json : report.text)
  }
}
