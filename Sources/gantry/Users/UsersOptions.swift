internal import Admin
internal import ArgumentParser
internal import OS

/// Flags that every command of `gantry users` takes.
struct UsersOptions: ParsableArguments {
  @OptionGroup var target: UsersTarget
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func approve(_ change: PrincipalCommands.Change, of name: String, isRole: Bool = false, _ loss: LossOptions)
    async throws
  {
    let commands = PrincipalCommands(try target.client(), name, isRole: isRole)
    try loss.approve(await commands.losses(change), asJSON: json)
  }

  func report(_ work: (UsersClient) async throws -> UsersReport) async throws {
    let client: UsersClient = try target.client()
    let report: UsersReport = try await work(client)
    Terminal.print(json ? report.json : report.text)
    for warning in report.warnings { Terminal.note("warning: \(warning)") }
    guard !report.unconfirmedRegions.isEmpty else { return }
    let regions: String = report.unconfirmedRegions.joined(separator: ", ")
    guard report.hasEndedOwnKey else {
      throw CommandError(
        "the change is stored, but not confirmed by \(regions). A region that is cut off gets it later, unless "
          + "the same user or role is changed there meanwhile; to change it now, repeat the command there with --region"
      )
    }
    Terminal.note("warning: the change ended this command's own key, so \(regions) could not be asked to confirm it")
  }
}

/// A time such as `90d`.
struct WholeSeconds: ExpressibleByArgument {
  private static let units: [Character: Int] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]

  let count: Int

  init?(argument: String) {
    guard let unit: Int = argument.last.flatMap({ Self.units[$0] }), let number = UInt32(argument.dropLast()),
      Int(number) * unit <= 3_650 * 86_400
    else { return nil }
    count = Int(number) * unit
  }
}

struct NewKeyOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("Write the key to this file, which only you can read, and do not print it.", valueName: "file"))
  var output: String?
  @Option(help: ArgumentHelp("The new key ends after this time, such as 12h or 90d.", valueName: "time"))
  var expiresIn: WholeSeconds?
}

struct RightsOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Attach this IAM policy under its file's name. Repeatable.", valueName: "file"))
  var policy: [String] = []
  @Option(help: ArgumentHelp("Policies see it as aws:PrincipalTag/KEY. Repeatable.", valueName: "key=value"))
  var tag: [String] = []

  func edit() throws -> PrincipalEdit {
    var edit: PrincipalEdit = PrincipalEdit()
    for path in policy { try edit.attach(path) }
    for pair in tag {
      guard let mark = pair.firstIndex(of: "=") else { throw ValidationError("--tag takes KEY=VALUE.") }
      edit.tag(String(pair[..<mark]), String(pair[mark...].dropFirst()))
    }
    return edit
  }
}

struct TrustOptions: ParsableArguments {
  @Option(help: ArgumentHelp("This user may assume the role, with any session tags. Repeatable.", valueName: "user"))
  var trust: [String] = []
  @Option(help: ArgumentHelp("An IAM trust policy, instead of --trust.", valueName: "file")) var trustPolicy: String?
  @Option(help: ArgumentHelp("The role's longest session: 15m to 12h. A new role has 1h.", valueName: "time"))
  var sessionMax: WholeSeconds?

  var namesSomebody: Bool { !trust.isEmpty || trustPolicy != nil }

  func added(to rights: PrincipalEdit) throws -> PrincipalEdit {
    guard trust.isEmpty || trustPolicy == nil else { throw ValidationError("Give either --trust or --trust-policy.") }
    var edit: PrincipalEdit = rights
    if !trust.isEmpty { edit.setTrust(users: trust) }
    if let trustPolicy { try edit.setTrust(file: trustPolicy) }
    edit.sessionSecondsMax = sessionMax?.count
    return edit
  }
}
