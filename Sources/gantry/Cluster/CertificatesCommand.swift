internal import Admin
internal import ArgumentParser
internal import Topology

struct CertificatesCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "certificates", abstract: "Makes, lists and replaces the certificates for TLS.",
    discussion: """
      Running processes use replaced files for their next connection.

      Examples:
        gantry certificates init --dir tls
        gantry certificates issue c1 --host dynamodb.example.com --dir tls
        gantry certificates rotate --data .gantry
      """,
    subcommands: [Create.self, Issue.self, List.self, Rotate.self])

  struct Place: ParsableArguments {
    @Option(help: ArgumentHelp("A folder of certificates.", valueName: "dir")) var dir: String?
    @Option(help: ArgumentHelp("A local cluster's folder, instead of --dir. (default: .gantry)", valueName: "dir"))
    var data: String?
    @Flag(help: "Answer in JSON.") var json: Bool = false

    func validate() throws {
      if dir != nil, data != nil { throw ValidationError("Give either --dir or --data.") }
    }

    func folder() throws -> CertificateFolder {
      if let dir { return CertificateFolder(dir) }
      return CertificateFolder(of: try DataFolder(existing: data ?? DataFolder.defaultPath))
    }

    @discardableResult
    func report() throws -> CertificateList {
      let list: CertificateList = try CertificateList(try folder())
      Terminal.print(json ? list.json : list.text)
      return list
    }
  }

  struct Create: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "init", abstract: "Makes an authority, unless the folder has one.",
      discussion: "Example: gantry certificates init --dir tls")

    @OptionGroup var place: Place

    func run() throws {
      guard place.dir != nil else {
        throw ValidationError("--dir must be given. A local cluster makes its own authority with 'tls: required'.")
      }
      try place.folder().create()
      try place.report()
    }
  }

  struct Issue: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Writes a new key and its certificate to NAME.pem.",
      discussion: """
        By default it is for a member: a node, a coordinator or an operator. That gives access to all data.

        Examples:
          gantry certificates issue n1 --dir tls
          gantry certificates issue c1 --host dynamodb.example.com --host 10.0.0.1 --dir tls
          gantry certificates issue prometheus --monitor --dir tls
        """)

    @Argument(help: "The process or person that gets it.") var name: String
    @Option(help: "A name or IP address by which clients call it. Loopback is always included.") var host: [String] = []
    @Flag(help: "For a server that is no member of the cluster.") var edge: Bool = false
    @Flag(help: "For a client that only reads admin ports.") var monitor: Bool = false
    @Option(help: "How long it is valid.") var days: Int = CertificateOrder.daysByDefault
    @OptionGroup var place: Place

    func run() throws {
      if edge, monitor { throw ValidationError("Give either --edge or --monitor.") }
      let kind: CertificateOrder.Kind = edge ? .edge : monitor ? .monitor : .member
      try place.folder().issue(try CertificateOrder(name, kind, hosts: host), days: try checked(days, "--days"))
      try place.report()
    }
  }

  struct List: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Lists the certificates and when they expire.",
      discussion: "Example: gantry certificates list --valid-for 30")

    @Option(help: ArgumentHelp("Exit with 99 unless all stay valid for so long.", valueName: "days")) var validFor: Int?
    @OptionGroup var place: Place

    func run() throws {
      let days: Int? = try validFor.map { try checked($0, "--valid-for") }
      let list: CertificateList = try place.report()
      guard let days, !list.isValid(forDays: days) else { return }
      for problem: String in list.problems(withinDays: days) { Terminal.note(problem) }
      throw ExitCode(99)
    }
  }

  struct Rotate: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Replaces all keys and certificates, or the authority.",
      discussion: """
        An authority is replaced in three steps: 'add' trusts a new one beside the old, 'use' has it issue all \
        certificates, and 'retire' drops the old one. Copy the changed files to all hosts and clients after each step.

        Examples:
          gantry certificates rotate
          gantry certificates rotate --authority add --dir tls
        """)

    @Option(help: ArgumentHelp("A step of replacing the authority.", valueName: "add|use|retire")) var authority:
      String?
    @Option(help: "How long the new certificates are valid.") var days: Int = CertificateOrder.daysByDefault
    @OptionGroup var place: Place
    @OptionGroup var loss: LossOptions

    func run() throws {
      let step: CertificateFolder.AuthorityStep? = authority.flatMap { .init(rawValue: $0) }
      if authority != nil, step == nil { throw ValidationError("--authority takes add, use or retire.") }
      let (days, folder) = (try checked(days, "--days"), try place.folder())
      try loss.approve(folder.losses(ofRotating: step), asJSON: place.json)
      try folder.rotate(authority: step, days: days)
      try place.report()
    }
  }

  private static func checked(_ days: Int, _ option: String) throws -> Int {
    if (1...CertificateOrder.authorityDays).contains(days) { return days }
    throw ValidationError("\(option) takes 1 to \(CertificateOrder.authorityDays).")
  }
}
