internal import Admin
internal import ArgumentParser

struct UsersCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "users", abstract: "Manages the users, roles and access keys of a cluster with authentication.",
    discussion: """
      Examples:
        gantry users create worklist --policy read.json --output worklist.key
        gantry users list
      """,
    subcommands: [
      ListUsersCommand.self, CreateUserCommand.self, CreateRoleCommand.self, UpdateUserCommand.self,
      DeleteUserCommand.self, RotateAccessKeyCommand.self, RevokeAccessKeyCommand.self, EnrolCommand.self,
      NewUsersRingCommand.self,
    ])
}

struct ListUsersCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "list", abstract: "Lists users and roles with their policies, tags and key ids.",
    discussion: "Example: gantry users list --json")

  @OptionGroup var options: UsersOptions

  func run() async throws { try await options.report { try await PrincipalCommands.list($0) } }
}

struct CreateUserCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "create", abstract: "Creates a user with one access key. Without a policy it may do nothing.",
    discussion: "Example: gantry users create worklist --policy read.json --tag site=north")

  @Argument(help: "The user's name.") var name: String
  @OptionGroup var rights: RightsOptions
  @OptionGroup var key: NewKeyOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    let edit: PrincipalEdit = try rights.edit()
    let output: KeyOutput = try KeyOutput(key.output, user: name, folder: options.target.folder())
    try await options.report { [name, lifetime = key.expiresIn?.count] in
      try await PrincipalCommands($0, name).createUser(edit, lifetimeSeconds: lifetime, output)
    }
  }
}

struct CreateRoleCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "create-role", abstract: "Creates a role. AssumeRole gives temporary credentials for it.",
    discussion: "Example: gantry users create-role patient --trust portal --policy own.json")

  @Argument(help: "The role's name.") var name: String
  @OptionGroup var rights: RightsOptions
  @OptionGroup var trust: TrustOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    guard trust.namesSomebody else { throw ValidationError("Say who may assume the role: --trust or --trust-policy.") }
    let edit: PrincipalEdit = try trust.added(to: rights.edit())
    try await options.report { try await PrincipalCommands($0, name, isRole: true).createRole(edit) }
  }
}

struct UpdateUserCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "update", abstract: "Attaches and detaches policies, and changes tags or whom a role trusts.",
    discussion: """
      A policy, a tag or a role's trust replaces the earlier one.
      Examples:
        gantry users update worklist --policy write.json --detach read
        gantry users update patient --role --trust portal --trust kiosk
      """)

  @Argument(help: "The name of the user or role.") var name: String
  @Flag(help: "The name is that of a role.") var role: Bool = false
  @OptionGroup var rights: RightsOptions
  @Option(help: ArgumentHelp("Remove this policy. Repeatable.", valueName: "name")) var detach: [String] = []
  @Option(help: ArgumentHelp("Remove this tag. Repeatable.", valueName: "key")) var untag: [String] = []
  @OptionGroup var trust: TrustOptions
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    let changesTrust: Bool = trust.namesSomebody || trust.sessionMax != nil
    guard role || !changesTrust else { throw ValidationError("Only a role has trust and sessions: add --role.") }
    guard changesTrust || ![rights.policy, rights.tag, detach, untag].joined().isEmpty else {
      throw ValidationError("Say what to change, for example with --policy.")
    }
    var edit: PrincipalEdit = try trust.added(to: rights.edit())
    for policy in detach { try edit.detach(policy) }
    for key in untag { edit.tag(key, nil) }
    try await options.approve(.update(edit), of: name, isRole: role, loss)
    try await options.report { try await PrincipalCommands($0, name, isRole: role).update(edit) }
  }
}

struct DeleteUserCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "delete", abstract: "Deletes a user or a role. Its keys and sessions end.",
    discussion: """
      Drills and commands with --data need the user 'administrator'. To create it again, run: gantry users enrol
      Example: gantry users delete patient --role
      """)

  @Argument(help: "The name of the user or role.") var name: String
  @Flag(help: "The name is that of a role.") var role: Bool = false
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: UsersOptions

  func run() async throws {
    try await options.approve(.delete, of: name, isRole: role, loss)
    try await options.report { try await PrincipalCommands($0, name, isRole: role).delete() }
  }
}
