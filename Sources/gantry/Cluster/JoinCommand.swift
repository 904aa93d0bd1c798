internal import Admin
internal import ArgumentParser
internal import Glibc
internal import OS

struct JoinCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "join", abstract: "Adds this host as a node to a cluster that runs on several hosts.",
    discussion: """
      Copies the settings of a running node, writes those of the new one, waits until it runs, and follows the replicas \
      that move to it. The cluster keeps serving. If the command is interrupted, run it again.
      Examples:
        gantry cluster join --via 10.0.0.1:7200 --name n4 --address 10.0.0.4:7100 --zone b \\
          --start 'systemctl enable --now gantry-node'
        gantry cluster join --via 10.0.0.1:7200 --name n5 --address 10.0.0.5:7100 --replace n2
      """)

  @Option(help: ArgumentHelp("A running node's admin address. Separate several with commas.", valueName: "host:port"))
  var via: String
  @Option(help: "The new node's name.") var name: String
  @Option(help: ArgumentHelp("Where other nodes reach it.", valueName: "host:port")) var address: String
  @Option(help: "Its zone. Needed if the cluster has zones. Default: that of the replaced node.") var zone: String?
  @Option(help: ArgumentHelp("Take the place of this node, which may be dead.", valueName: "node")) var replace: String?
  @Option(
    help: ArgumentHelp(
      "A shell command that starts the node and returns. Default: wait until you start it.", valueName: "command"))
  var start: String?
  @Option(help: ArgumentHelp("The settings file to write.", valueName: "file"))
  var config: String = "/etc/gantry/node.yaml"
  @Option(help: ArgumentHelp("Its data directory. Default: \(NewHost.defaultData).", valueName: "dir")) var data:
    String?
  @Option(help: ArgumentHelp("Where it listens. Default: --address.", valueName: "host:port")) var listen: String?
  @Option(help: ArgumentHelp("Its admin address. Default: like that of the running node.", valueName: "host:port"))
  var admin: String?
  @OptionGroup var tls: MemberCertificateOptions
  @OptionGroup var loss: LossOptions
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func run() async throws {
    var new: NewHost = NewHost(name: name, address: address, config: config)
    (new.zone, new.listen, new.admin, new.data, new.replaces, new.start) = (zone, listen, admin, data, replace, start)
    let join: HostJoin = HostJoin(new, try tls.contact(via, as: name))
    try loss.approve(replace.map { [MemberCommands.loss(ofMoving: $0)] } ?? [], asJSON: json)
    let report: MemberCommands.Report = try await join.run()
    Terminal.print(json ? report.json : report.text)
  }
}

/// How a command with `--via` proves that it belongs to the cluster.
struct MemberCertificateOptions: ParsableArguments {
  private static let folder: String = "/etc/gantry/tls"

  @Option(
    help: ArgumentHelp(
      "With TLS: a member's certificate and key. Default: operator.pem (for join, NAME.pem) in \(folder), if it exists.",
      valueName: "file"))
  var certificate: String?
  @Option(
    help: ArgumentHelp("The cluster's authority. Default: authority.pem beside the certificate.", valueName: "file"))
  var authority: String?

  func contact(_ via: String, as name: String) throws -> AdminContact {
    let usual: String = "\(Self.folder)/\(name).pem"
    let file: String? = certificate ?? (access(usual, F_OK) == 0 ? usual : nil)
    guard file != nil || authority == nil else { throw ValidationError("--authority needs --certificate.") }
    let beside: String = String((file ?? "").reversed().drop { $0 != "/" }.reversed()) + "authority.pem"
    return try AdminContact(via: via, certificate: file, authority: authority ?? beside) { Terminal.note($0) }
  }
}
