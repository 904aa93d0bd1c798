internal import Admin
internal import ArgumentParser
internal import Losses
internal import OS
internal import Settings
internal import Topology

struct RotateAccessKeyCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "rotate", abstract: "Gives a user a new key. Its earlier keys end after an overlap.",
    discussion: """
      A key that lies in the cluster's folder is replaced there.
      Examples:
        gantry users rotate worklist --overlap 7d --output worklist.key
        gantry users rotate administrator
      """)

  @Argument(help: "The user's name.") var name: String
  @Option(help: ArgumentHelp("How long earlier keys still work, such as 0s or 7d. Default: 1h.", valueName: "time"))
  var overlap: WholeSeconds?
  @OptionGroup var key: NewKeyOptions
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    let output: KeyOutput = try KeyOutput(key.output, user: name, folder: options.target.folder())
    let seconds: Int = overlap?.count ?? 3_600
    try await options.approve(.endKey(nil), of: name, loss)
    try await options.report { [name, lifetime = key.expiresIn?.count] in
      try await PrincipalCommands($0, name).rotate(overlapSeconds: seconds, lifetimeSeconds: lifetime, output)
    }
    Terminal.note("The earlier keys of \(name) end within \(seconds) s.")
  }
}

struct RevokeAccessKeyCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "revoke", abstract: "Ends a user's keys now, and the sessions that began with them.",
    discussion: "Example: gantry users revoke worklist")

  @Argument(help: "The user's name.") var name: String
  @Option(help: ArgumentHelp("Only the key with this id.", valueName: "id")) var key: String?
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    try await options.approve(.endKey(key), of: name, loss)
    try await options.report { try await PrincipalCommands($0, name).revoke(key: key) }
  }
}

struct EnrolCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "enrol", abstract: "Makes a key for the user 'administrator', and lets that user do everything.",
    discussion: """
      It needs the cluster's key ring and master key instead of an access key. Use it for a new cluster on several \
      hosts, or when no key works any more.
      Examples:
        gantry users enrol
        gantry users enrol --config c1.yaml --endpoint URL --output admin.key
      """)

  @Option(help: ArgumentHelp("With --endpoint: the settings of a coordinator.", valueName: "file")) var config: String?
  @Option(help: ArgumentHelp("Write the key to this file.", valueName: "file")) var output: String?
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    let folder: DataFolder? = try options.target.folder()
    let enrolment: Enrolment
    switch (folder, config) {
    case (let folder?, nil): enrolment = try Enrolment(of: folder)
    case (nil, let config?):
      let (ring, region): (AuthenticationSettings.Ring, String) = try NewUsersRingCommand.ring(in: config)
      enrolment = try Enrolment(
        ring, endpoints: options.target.client().endpoints, region: options.target.region ?? region)
    default: throw ValidationError("--config and --endpoint go together.")
    }
    let place: KeyOutput = try KeyOutput(output, user: KeyFolder.administrator, folder: folder)
    try loss.approve(
      [Loss(.overwrite, "the policies of the user \(KeyFolder.administrator)", .named)], asJSON: options.json)
    try await options.report { _ in try await enrolment.administrator(place) }
  }
}

struct NewUsersRingCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "new-ring", abstract: "Makes the key ring that a coordinator's settings name, unless it exists.",
    discussion: """
      For a cluster on several hosts. Make one ring, and copy it to every coordinator of every region.
      Example: gantry users new-ring --config c1.yaml
      """)

  @Option(help: ArgumentHelp("The settings of a coordinator.", valueName: "file")) var config: String
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func run() throws {
    let report: UsersReport = try Enrolment.createRing(Self.ring(in: config).ring)
    Terminal.print(json ? report.json : report.text)
  }

  static func ring(in path: String) throws -> (ring: AuthenticationSettings.Ring, region: String) {
    let settings: CoordinatorSettings = try CoordinatorSettings.load(path: path, insecureListen: true)
    guard let ring = settings.authentication.ring else {
      throw CommandError("\(path) lacks `authentication: required`")
    }
    return (ring, settings.region)
  }
}
