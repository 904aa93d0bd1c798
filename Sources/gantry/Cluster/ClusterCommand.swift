internal import Admin
internal import ArgumentParser
internal import Items
internal import Lifecycle
internal import OS
internal import Topology

struct ClusterCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster",
    abstract: "Starts, watches, breaks and stops a cluster on this machine.",
    groupedSubcommands: [
      CommandGroup(
        name: "Basic",
        subcommands: [
          UpCommand.self, DownCommand.self, SuperviseCommand.self, WatchSupervisorCommand.self, KeepMemberCommand.self,
        ]),
      CommandGroup(
        name: "Monitoring",
        subcommands: [StatusCommand.self, PageCommand.self, LogsCommand.self, TargetsCommand.self]),
      CommandGroup(
        name: "Fault",
        subcommands: [
          KillCommand.self, StopCommand.self, StartCommand.self, PauseCommand.self, ResumeCommand.self,
          PartitionCommand.self, IsolateCommand.self, DelayCommand.self, RateCommand.self, LossCommand.self,
          HealCommand.self,
          ClockCommand.self, DiskCommand.self, ErrorsCommand.self, PauseReplicationCommand.self,
          ResumeReplicationCommand.self,
        ]),
      CommandGroup(
        name: "Maintenance",
        subcommands: [
          AddCommand.self, DrainCommand.self, ReplaceCommand.self, JoinCommand.self, SplitCommand.self,
          ReplicaCountCommand.self, CompactCommand.self,
        ]),
      CommandGroup(
        name: "Recovery",
        subcommands: [RestoreClusterCommand.self, SalvageCommand.self, CheckCommand.self]),
    ])
}

/// Flags that every cluster command takes.
struct ClusterOptions: ParsableArguments {
  static let defaultData = DataFolder.defaultPath

  @Option(help: ArgumentHelp("The cluster's folder.", valueName: "dir"))
  var data = defaultData

  @Flag(help: "Answer in JSON.")
  var json = false

  /// The `-dbPath` of `gantry local` stands for the cluster in it, unless it holds a cluster itself.
  func folder() throws -> DataFolder {
    let named = try DataFolder(existing: data)
    guard !Files.exists(named.statePath) else { return named }
    let inner = named.folder(of: LocalCommand.folderName)
    return Files.exists(inner) ? try DataFolder(existing: inner) : named
  }

  /// What a printed command needs to reach the same cluster.
  var dataFlag: String { data == Self.defaultData ? "" : " --data \(ShellWord.quoted(data))" }
}

struct KillCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kill", abstract: "Kills a process (SIGKILL). It stays down until you start it.",
    discussion: "Example: gantry cluster kill n1")

  @Argument(help: "A process of the topology, or leader: that of the first shard.") var name: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let report = try await options.process(name).kill()
    Terminal.print(options.json ? report.json : report.text)
  }
}

struct StopCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stop", abstract: "Stops a process gracefully (SIGTERM). Kills it if that times out.",
    discussion: "Example: gantry cluster stop c1")

  @Argument(help: "A process of the topology, or leader: that of the first shard.") var name: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let report = try await options.process(name).stop()
    Terminal.print(options.json ? report.json : report.text)
  }
}

struct StartCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "start", abstract: "Starts a process that is down and waits until it serves.",
    discussion: "Example: gantry cluster start n1")

  @Argument(help: "A process of the topology.") var name: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = try ProcessCommands(options.folder(), name)
    let report = try await command.start()
    Terminal.print(options.json ? report.json : report.text)
  }
}

struct LogsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "logs", abstract: "Prints the log of a process, or of the supervisor.",
    discussion: """
      With --json, each log line is printed as one document: {"line":"…"}.
      Examples:
        gantry cluster logs n1
        gantry cluster logs supervisor -f
        gantry cluster logs c1 --json | jq -r .line
      """)

  @Argument(help: "A process of the topology, or supervisor.") var name: String
  @Flag(name: .shortAndLong, help: "Follow the log until Ctrl-C.") var follow = false
  @OptionGroup var options: RunningClusterOptions

  func run() throws {
    try LogReading(options.folder(), name).read(follow: follow, asJSON: options.json) { Terminal.log($0) }
  }
}

struct DownCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "down", abstract: "Stops every process of a cluster, even if its supervisor has died.",
    discussion: """
      Examples:
        gantry cluster down
        gantry cluster down --wipe --dry-run
      """)

  @Flag(help: "Also remove the cluster's data, documents, logs and default archive. Names all that remains.") var wipe =
    false
  @OptionGroup var loss: LossOptions
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    // The end of -inMemory is also the end of its data.
    let options = try options.resolved(guessing: wipe ? .never : .startedHere)
    let removed = DataFolder(removed: options.data)
    let folder = try removed ?? options.folder()
    let plan = wipe && removed == nil ? WipePlan(folder) : nil
    let remains = plan == nil ? nil : WipeRemains(folder)
    for place in remains?.foreseen ?? [] where loss.dryRun {
      Terminal.note("would leave \(place.path): \(place.holds)")
    }
    try loss.approve(plan?.losses ?? [], asJSON: options.json)
    let archiving = FinalArchiving(folder) { Terminal.note($0) }
    let keepsArchive = removed == nil && !(wipe && folder.archives.allSatisfy(folder.holds))
    let isArchived = keepsArchive ? await archiving.run() : nil
    let didRun = try (folder.isPassing && folder.isLocked() ? nil : plan)?.run() ?? ClusterDown(folder).stop()
    // Processes of a folder that is gone can be stopped; without any there is nothing that could be meant.
    if removed != nil, !didRun { _ = try options.folder() }
    let left = remains?.found
    guard options.json else {
      Terminal.print("\(folder.path): \(didRun ? "stopped" : "nothing was running")\(wipe ? ", data removed" : "")")
      for place in left ?? [] { Terminal.print("remains in \(place.path): \(place.holds)") }
      return
    }
    let places = left?.map { place in
      JSONValue(fields: ["store": .text(place.store), "path": .text(place.path), "holds": .text(place.holds)])
    }
    let report = JSONValue(fields: [
      "stopped": .bool(didRun), "wiped": .bool(wipe), "archiveComplete": isArchived.map { JSONValue.bool($0) },
      "remains": places.map { JSONValue.array($0) },
    ])
    Terminal.print(report.compact)
  }
}
