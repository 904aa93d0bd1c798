internal import Admin
internal import ArgumentParser
internal import EmbeddedFiles
internal import Glibc
internal import Lifecycle
internal import OS
internal import Supervisor
internal import Topology

struct UpCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "up", abstract: "Starts the processes of a topology and creates missing tables.",
    discussion: """
      Prints the endpoint once every shard has a leader and the API answers. Then runs until Ctrl-C, which stops the \
      cluster; with --detach it returns instead. To write your own topology, start from the example in --print-config.
      Built-in topologies: \(BuiltIn.topologies.names.joined(separator: ", ")).
      Examples:
        gantry cluster up --topology local --detach
        gantry cluster up --topology my.yaml --data /tmp/mine --port 0
        gantry cluster up --topology secure --listen 0.0.0.0 --allowed-host dynamodb
        gantry cluster up --topology bare --like-amazon
        gantry cluster up --tables template.yaml --items orders=orders.json --detach
        gantry cluster up --print-config
      """)

  @Option(
    help: ArgumentHelp(
      "A topology file, or the name of a built-in one. Default: that of the last start, or bare.", valueName: "file"))
  var topology: String?
  @Flag(help: "Print every key of a topology file with its default, unit and meaning, then exit.")
  var printConfig = false
  @Option(
    help: ArgumentHelp(
      "Port of the first coordinator instead of the topology's; 0: free ports. Further ones count up.",
      valueName: "port"))
  var port: Int?
  @Flag(help: "Start neither the topology's sink nor its PostgreSQL.") var noSink = false
  @Option(
    help: ArgumentHelp(
      "Let the topology's sink write to this PostgreSQL instead of one of the cluster's own. Its password goes into "
        + "PGPASSWORD or ~/.pgpass.", valueName: "url"))
  var postgres: String?
  @Flag(help: "Give each access key its own tables, as 'accessKeys: separate' in the topology does.")
  var separateAccessKeys: Bool = false
  @OptionGroup var likeAmazon: LikeAmazonOption
  @Flag(help: "Print reports from the mirror, even if the topology has a board or a gateway.") var showMirror = false
  @Flag(help: "Return when the cluster is up; a supervisor stays in the background.") var detach = false
  @Flag(
    help:
      "Become the archive's writer, although another cluster owns it or has its backup there. That one can no longer back up."
  )
  var takeOver = false
  @Flag(
    help: "Serve although the archive is missing or does not answer. The cluster is unhealthy, and backs nothing up.")
  var withoutArchive = false
  @OptionGroup var waiver: WaiverOptions
  @OptionGroup var exposure: ExposureOptions
  @OptionGroup var options: ClusterOptions
  @OptionGroup(title: "Tables at the start") var starting: StartingTablesOptions

  /// A cluster that is up stays as it was started.
  private var flags: EmulationFlags {
    let running = (try? DataFolder(existing: options.data)).flatMap { $0.isLocked() ? $0 : nil }
    return EmulationFlags(
      separatesAccessKeys: separateAccessKeys, isLikeAmazon: likeAmazon.isOn || running?.runsLikeAmazon == true)
  }

  func run() throws {
    if printConfig { return Terminal.print(Topology.printConfig) }
    let topology: String = topology ?? DataFolder.usualTopology(at: options.data)
    let mirror = try MirrorChoice(noSink: noSink, postgres: postgres.map(PostgresOption.taken))
    let whole = try Topology.load(topology, for: try? DataFolder(existing: options.data)).adding(starting.read())
    var plan = try whole.mirrored(mirror).emulating(flags).exposed(exposure.value)
    for name in whole.serviceNames where !plan.serviceNames.contains(name) {
      Terminal.note("--no-sink leaves \(name) out, because it needs PostgreSQL. Its data stays.")
    }
    let folder = try DataFolder(making: options.data)
    try mirror.check(for: folder)
    plan = plan.confined(to: folder)
    if folder.isTrial { Terminal.note(DataFolder.trialNotice) }
    // Before any thread starts: each takes the mask of the one that starts it.
    Signals.block(for: .parent)
    try folder.checkNames(for: plan)
    try plan.checkFiles(for: folder)
    try admit(plan, in: folder)
    if let warning: String = plan.warningOfLostData(in: folder) { Terminal.note(warning) }
    if let warning = plan.warningOfEarlierExpiry(in: folder) { Terminal.note(warning) }
    if let warning = plan.warningOfMovedTiers(in: folder) { Terminal.note(warning) }
    if plan.backsUp, let omission = PostgresBackup.omission(in: plan, folder) {
      Terminal.note("warning: PostgreSQL is not backed up: \(omission)")
    }
    let up = ClusterUp(folder, plan) { Terminal.note($0) }
    for _ in 0..<Self.triesMax {
      let isUp = detach ? try runDetached(up, folder, topology, mirror) : try runHere(up, folder, plan)
      if isUp { return }
    }
    throw CommandError("other commands keep starting and stopping the cluster in \(folder.path); try again")
  }

  private func admit(_ plan: Topology, in folder: DataFolder) throws {
    guard !folder.isLocked() else {
      if takeOver { throw CommandError("--take-over needs a new start; first run: \(folder.command("down"))") }
      return
    }
    try PostgresBackup.require(for: plan, folder)
    let admission = ArchiveAdmission(folder, plan, waiver.waivers(lacksArchive: withoutArchive, takesOver: takeOver))
    try interruptible(
      body: { try await BackgroundThread.run { try admission.admitStart { Terminal.note($0) } } },
      interrupted: { Terminal.note("interrupted; nothing was started") })
  }

  /// How often a start begins anew where another command's start, which it found, came to nothing.
  private static let triesMax = 5

  func validate() throws {
    if let port, !(0...65_535).contains(port) {
      throw ValidationError("'--port' takes 0 (free ports) to 65535, and not \(port).")
    }
  }

  private func printReport(of report: UpReport) {
    let text = report.text(
      command: ShellWord.quoted(ProgramArguments.all[0]), dataFlag: options.dataFlag, staysInForeground: !detach)
    Terminal.print(options.json ? report.json : text)
  }

  /// What follows once the cluster is up, whoever started it. Returns why the command fails, if it does.
  private func show(_ report: UpReport, _ up: ClusterUp, _ folder: DataFolder) async -> String? {
    printReport(of: report)
    if flags.isLikeAmazon { Terminal.note(up.topology.likenessToAmazon) }
    if !options.json, report.canMirror, let mirror = report.mirror {
      await MirrorReport(
        mirror: mirror, folder: folder, isAlreadyUp: report.isAlreadyUp, showsRows: showMirror || !report.hasHeadlines
      ).show()
    }
    if !report.isAlreadyUp { await up.finishChanges() }
    let trouble = ServiceTrouble(of: folder)
    let failing = await trouble.stores()
    for problem in trouble.ports + failing { Terminal.note("NOT HEALTHY: \(problem)") }
    // A salvage of a stopped cluster leaves this to the next start.
    let erasures = await ErasureReplay.runIfDue(in: folder)
    if let erasures { Terminal.note(erasures.line) }
    if erasures?.status == .failed { return "the cluster is up, but erased patients may be back" }
    return failing.isEmpty
      ? nil : "a store of documents fails or is unchecked. The cluster stays up, and uses it once it works"
  }

  /// At a signal `interrupted` runs, and the process exits with the status that shells give that signal.
  private func interruptible<Success: Sendable>(
    body: @escaping @Sendable () async throws -> Success, interrupted: () -> Void
  ) throws -> Success {
    try WatchedTask(body).value { signal in
      interrupted()
      Glibc.exit(128 + signal)
    }
  }

  private func showInterruptibly(_ report: UpReport, _ up: ClusterUp, _ folder: DataFolder) throws {
    let failure = try interruptible(
      body: { await show(report, up, folder) },
      interrupted: { Terminal.note("interrupted; the cluster stays up") })
    if let failure { throw CommandError(failure) }
  }

  /// A cluster that another command has started, or is starting. False where that came to nothing.
  private func join(_ up: ClusterUp, _ folder: DataFolder) throws -> Bool {
    let report = try interruptible(
      body: { try await up.join() },
      interrupted: { Terminal.note("interrupted; another command has started this cluster") })
    guard let report else { return false }
    if likeAmazon.isOn, !folder.runsLikeAmazon {
      throw CommandError(
        "the cluster is already up without --like-amazon; run \(folder.command("down")), then up again")
    }
    if let port, port != 0, let used: Int = report.port, used != port {
      Terminal.note(
        "the cluster is already up on port \(used); to apply --port \(port): \(folder.command("down")), then up again")
    }
    try showInterruptibly(report, up, folder)
    guard report.isServing else {
      throw CommandError("the cluster does not serve; see: \(folder.command("status"))\n\(folder.salvageAdvice)")
    }
    return true
  }

  private func runDetached(
    _ up: ClusterUp, _ folder: DataFolder, _ topology: String, _ mirror: MirrorChoice
  ) throws -> Bool {
    let report = try interruptible(
      body: { try await startDetached(up, folder, topology, mirror) },
      interrupted: {
        // Another command's cluster may run in the folder.
        guard DetachedSupervisor.startNoMore() else { return Terminal.note("interrupted; nothing was started") }
        Terminal.note("interrupted; stopping what was started")
        up.abandon()
      })
    guard let report else { return try join(up, folder) }
    try showInterruptibly(report, up, folder)
    return true
  }

  /// Nil where another supervisor has the folder.
  private func startDetached(
    _ up: ClusterUp, _ folder: DataFolder, _ topology: String, _ mirror: MirrorChoice
  ) async throws(CommandError) -> UpReport? {
    switch try DetachedSupervisor.start(
      folder, topology: topology, publicPort: port, mirror: mirror, flags: flags, exposure: exposure.value)
    {
    case .alreadyRunning: return nil
    case .started:
      do throws(CommandError) {
        return try await up.complete()
      } catch {
        let failure: CommandError = await up.advise(after: error, isDetached: true, readCopies: readCopies)
        up.abandon()
        throw failure
      }
    }
  }

  private func runHere(_ up: ClusterUp, _ folder: DataFolder, _ plan: Topology) throws -> Bool {
    let cluster = ForegroundCluster(up: up, folder: folder) { _ = await show($0, up, folder) }
    return try cluster.run(plan, port: port) || join(up, folder)
  }
}

extension MirrorChoice {
  init(noSink: Bool, postgres: String?) throws {
    guard !noSink || postgres == nil else {
      throw ValidationError("--no-sink and --postgres exclude each other.")
    }
    self = noSink ? .none : postgres.map { .postgres($0) } ?? .asInTopology
  }

  func check(for folder: DataFolder) throws {
    guard folder.isTrial, case .postgres = self else { return }
    throw ValidationError("A trial mirrors only to a PostgreSQL of its own: leave out --postgres.")
  }
}

/// What `up --detach` starts; not for people.
struct SuperviseCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: DetachedSupervisor.subcommand, abstract: "The supervisor behind up --detach.", shouldDisplay: false)

  @Option var data: String
  @Option var topology: String
  @Option var port: Int?
  @Flag var noSink = false
  @Flag var separateAccessKeys: Bool = false
  @Flag var likeAmazon = false
  @Option var postgres: String?
  @Option var hosts: String?
  @Flag var watched: Bool = false
  @OptionGroup var exposure: ExposureOptions

  func run() throws {
    Signals.block(for: .parent)
    do {
      let folder = try DataFolder(existing: data)
      let plan = try Topology.load(topology, for: folder)
        .mirrored(try MirrorChoice(noSink: noSink, postgres: postgres))
        .emulating(EmulationFlags(separatesAccessKeys: separateAccessKeys, isLikeAmazon: likeAmazon))
        .exposed(exposure.value)
      let placed: Topology = try plan.placed(on: try hosts.map(HostList.init))
      let watch: SupervisorWatch? = watched ? try SupervisorWatch(folder) : nil
      defer { watch?.end() }
      throw ExitCode(
        DetachedSupervisor.serve(
          folder, placed, publicPort: port, readFounders: readFounders, areApart: areOfDifferentFoundings
        ) {
          ClusterBackup.keep(folder)
          SupervisorMetrics.start(folder)
          return try OperatorSite.start(StatusReader(folder))
        })
    } catch let code as ExitCode {
      throw code
    } catch {
      DetachedSupervisor.report("\(error)")
      throw ExitCode(1)
    }
  }
}
