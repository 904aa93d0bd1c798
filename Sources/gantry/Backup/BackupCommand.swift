internal import ArgumentParser
internal import Losses
internal import Restoring

struct BackupCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "backup", abstract: "Creates, lists, restores, verifies and deletes backups of tables.",
    discussion: """
      Examples:
        gantry backup create --table orders --name before-migration
        gantry backup list
        gantry backup restore --table orders --time 5m --to orders-restored
        gantry backup verify
        gantry backup delete --backup before-migration
      To bring back a whole cluster, see: gantry cluster restore --help
      """,
    subcommands: [
      CreateBackupCommand.self, ListBackupsCommand.self, RestoreBackupCommand.self, VerifyBackupCommand.self,
      DeleteBackupCommand.self, AdoptCommand.self, TakeOverCommand.self,
    ])
}

struct CreateBackupCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "create", abstract: "Makes a backup of a table, and waits until it is stored.",
    discussion: "Example: gantry backup create --table orders --name before-migration")

  @Option(help: ArgumentHelp("The table.", valueName: "name")) var table: String
  @Option(help: ArgumentHelp("The backup's name. Default: the table's name and the time.", valueName: "name"))
  var name: String?
  @OptionGroup var options: BackupOptions

  func run() async throws {
    let stamp: String = BackupTime.now.description.filter { $0 != ":" }
    let name: String = self.name ?? "\(table.prefix(200))-\(stamp)"
    try await options.report { try await $0.create(name, of: table) }
  }
}

struct ListBackupsCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "list", abstract: "Lists the backups, and the times to which tables can be restored.",
    discussion: "Example: gantry backup list --table orders --json")

  @Option(help: ArgumentHelp("Only this table, even if it was deleted.", valueName: "name")) var table: String?
  @OptionGroup var options: BackupOptions

  func run() async throws { try await options.report { try await BackupListing(of: table, $0) } }
}

struct RestoreBackupCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "restore", abstract: "Restores a backup, or a table as it was at some second, into a new table.",
    discussion: """
      Shows progress until the new table is active. The restore goes on if you interrupt the command.
      Examples:
        gantry backup restore --table orders --time 2026-03-01T14:30:05 --to orders-restored
        gantry backup restore --backup before-migration --to orders-old
        gantry backup restore --table deleted-by-mistake --to deleted-by-mistake
      """)

  @OptionGroup var source: RestoreSourceOptions
  @Option(help: ArgumentHelp("The new table. No table may have this name.", valueName: "name")) var to: String
  @OptionGroup var options: BackupOptions

  func validate() throws {
    if !source.isGiven { throw ValidationError("Give --table or --backup.") }
  }

  func run() async throws {
    try await options.report { client in
      let found = try await source.find(client)
      let folder = try options.target.folder()
      try await ErasureReplay.requireErasable(to, from: found, in: folder)
      let report = try await client.restore(found, into: to)
      try await ErasureReplay.run(in: to, restoredFrom: found, client, folder: folder)
      return report
    }
  }
}

struct DeleteBackupCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "delete", abstract: "Deletes one backup for good.",
    discussion: """
      Refuses a name that several backups have, a backup that is being restored, and the system backup of a deleted table.
      Example: gantry backup delete --table orders --backup before-migration
      """)

  @Option(help: ArgumentHelp("The name or ARN of the backup.", valueName: "name")) var backup: String
  @Option(help: ArgumentHelp("Look only among the backups of this table.", valueName: "name")) var table: String?
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: BackupOptions

  func run() async throws {
    try await options.report { [backup, table, loss, json = options.json] client in
      let found = try await client.backup(backup, of: table)
      try loss.approve([Loss(.delete, "the backup \(found.name) (\(found.arn))", .named)], asJSON: json)
      return try await client.delete(found)
    }
  }
}
