internal import ArgumentParser
internal import Client
internal import Drills
internal import EmbeddedFiles
internal import Load
internal import ReportKit
internal import Topology

struct DrillCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drill",
    abstract: "Injects faults into a cluster under load or under your application, and checks what its clients saw.",
    usage: "gantry drill [<options>] [<file> ...] [-- <command> ...]",
    discussion: """
      A drill starts its topology in a temporary folder and removes it afterwards.
      Exit status: 0 if every expectation held, 99 if one was missed or the drill is invalid, 1 if it could not run.
      The report names the cause of a 99, such as broken safety, a missed time or a machine too busy to judge.
      A drill is valid only if each fault was observed, the load ran throughout and used the broken parts, and each \
      expectation was measured. An invalid drill says which proof is missing. With --endpoint no faults are injected, \
      so the drill cannot hold: it only measures the expectations.
      A command after -- takes the place of the load. It gets the endpoint and dummy credentials in its environment, \
      and is repeated until every fault has happened. Each run must exit with 0.
      Ctrl-C stops the drill and prints a partial report (exit status 130). The drill removes its own cluster; with \
      --data it undoes its faults instead. With --data or --endpoint it deletes the tables that it created. \
      It writes to a table of yours only if you name it: a built-in workload takes another one. It damages no replica that the others cannot rebuild.
      --selftest checks that a drill can fail. It removes the safeguard named under 'selftest' in the drill's file \
      (such as replicas, fast elections or durable disks). The expectations listed there must then be missed. It also \
      runs the drill with a total outage and with no fault; neither run may hold. Exit status: 0 if all self-tests \
      pass, otherwise 99.
      Built-in drills: \(BuiltIn.drills.names.joined(separator: ", ")).
      Only around a command: \(BuiltIn.applicationDrills.names.joined(separator: ", ")).
      Examples:
        gantry drill leader-kill
        gantry drill leader-kill -- pytest tests/checkout
        gantry drill leader-kill --tables template.yaml -- ./orders
        gantry drill lost-answers --before ./create-tables --afterwards ./check-totals -- ./orders
        gantry drill throttling --traffic ./place-orders --junit drill.xml -- ./shop
        gantry drill holder-paused --instances 3 --before ./create-tables -- ./worker
        gantry drill holder-killed --service -- ./scheduler --port '808{instance}'
        gantry drill --observe --like-amazon -- pytest
        gantry drill leader-kill --busy-retries 2 --junit drill.xml
        gantry drill host-cut zone-cut --hosts hosts.yaml
        gantry drill --random 7 --minutes 10
        gantry drill leader-stop power-cut --html drills.html
        gantry drill release-upgrade --earlier-release old/gantry
        gantry drill my.yaml --data .gantry --json -
        gantry drill --selftest
        gantry drill --print-config
      """)

  @Argument(
    help: ArgumentHelp(
      "Built-in drills or files, run in order. With --selftest the default is all built-in drills.",
      valueName: "file"))
  var words: [String] = []
  @Option(help: ArgumentHelp("Break the cluster that is up in this folder instead of a new one.", valueName: "dir"))
  var data: String?
  @Option(
    help: ArgumentHelp(
      "Run without faults against any DynamoDB API. Separate several URLs with commas.", valueName: "url"))
  var endpoint: String?
  @Option(help: ArgumentHelp("Region of --endpoint.", valueName: "name")) var region = "us-east-1"
  @Option(help: ArgumentHelp("The gantry binary that starts the cluster of an upgrade drill.", valueName: "file"))
  var earlierRelease: String?
  @Option(
    help: ArgumentHelp(
      "Run each node on a host of this file, without TLS. Kills, pauses and cuts act there.", valueName: "file"))
  var hosts: String?
  @Option(
    help: ArgumentHelp(
      "With --data or --endpoint: the drill may write made-up items to this table.", valueName: "table"))
  var writeTo: [String] = []
  @OptionGroup var loss: LossOptions
  @OptionGroup var likeAmazon: LikeAmazonOption
  @Flag(help: "Leave the drill's own cluster up.") var keep = false
  @Flag(help: "Remove a safeguard from each drill and check that the drill fails.") var selftest = false
  @Option(
    help: ArgumentHelp("Write the verdicts as JSON, a line for each drill; -: to standard output.", valueName: "file"))
  var json: String?
  @Option(
    help: ArgumentHelp(
      "Write each verdict as an HTML page. With several drills, file names include the drill's name.", valueName: "file"
    ))
  var html: String?
  @OptionGroup var summaries: SummaryOptions
  @Flag(help: "Print every key of a drill's file with its default, unit and meaning, then exit.") var printConfig =
    false
  @Flag(
    help:
      "Only cause the drill's first fault, in the cluster of --data. It is printed as JSON, and lasts until standard input ends."
  )
  var hold: Bool = false
  @OptionGroup var cost: CostOptions
  @OptionGroup(title: "On a busy machine") var machine: BusyMachineOptions
  @OptionGroup(title: "Around a command") var application: ApplicationOptions
  @OptionGroup(title: "Tables at the start") var starting: StartingTablesOptions
  @OptionGroup(title: "Random drills") var random: RandomDrillOptions

  /// What follows `--`. The parser allows only one list of words, and puts these at its end.
  private var command: [String] {
    let last: [String] = Array(ProgramArguments.all.drop { $0 != "--" }.dropFirst())
    // With no drill before it, `--` only ends the options.
    return last.count < words.count || application.observe || random.seed != nil ? last : []
  }

  private var files: [String] { Array(words.dropLast(command.count)) }

  func validate() throws {
    try validateModes()
    guard printConfig || selftest || application.observe || random.seed != nil || !files.isEmpty else {
      throw ValidationError("A drill must be given: a name or a file.")
    }
    guard data == nil || endpoint == nil else { throw ValidationError("--data and --endpoint exclude each other.") }
    guard hosts == nil || (data == nil && endpoint == nil) else {
      throw ValidationError("--hosts is for a drill's own cluster.")
    }
    guard !keep || (data == nil && endpoint == nil) else {
      throw ValidationError("--keep is for a drill's own cluster.")
    }
    guard machine.busyRetries == 0 || (data == nil && endpoint == nil && !keep) else {
      throw ValidationError("--busy-retries excludes --data, --endpoint and --keep: each attempt needs a new cluster.")
    }
    guard !application.separateAccessKeys || (data == nil && earlierRelease == nil) else {
      throw ValidationError(
        "--separate-access-keys excludes --earlier-release and --data. For --data, give it to 'gantry cluster up'.")
    }
    guard !starting.isGiven || (data == nil && earlierRelease == nil) else {
      throw ValidationError(
        "--tables excludes --earlier-release and --data. For --data, give it to 'gantry cluster up'.")
    }
    guard !likeAmazon.isOn || (data == nil && endpoint == nil && earlierRelease == nil) else {
      throw ValidationError(
        "--like-amazon excludes --earlier-release, --endpoint and --data. For --data, give it to 'gantry cluster up'.")
    }
    guard !selftest || (data == nil && endpoint == nil) else {
      throw ValidationError("--selftest breaks clusters of its own, and no other one.")
    }
  }

  private func validateModes() throws {
    guard [selftest, hold, application.observe, random.seed != nil].count(where: { $0 }) <= 1 else {
      throw ValidationError("--selftest, --hold, --observe and --random exclude each other.")
    }
    // `-- $TESTS` with an empty variable must not pass with the drill's own load.
    guard !command.isEmpty || (!application.isGiven && !starting.isGiven && ProgramArguments.all.last != "--") else {
      throw ValidationError("A command must follow --, as in: gantry drill leader-kill -- pytest")
    }
    guard command.isEmpty || (endpoint == nil && !selftest && !hold) else {
      throw ValidationError("A command cannot be used with --endpoint, --selftest or --hold.")
    }
    guard !application.observe || !application.service else {
      throw ValidationError("--observe waits for the end of its command, so it excludes --service.")
    }
    guard random.seed == nil || files.isEmpty else {
      throw ValidationError("--random makes its own drill; name no other.")
    }
    guard random.shrinkMinutes ?? 0 == 0 || (data == nil && endpoint == nil) else {
      throw ValidationError("--shrink-minutes is for a drill's own cluster: each try needs a new one.")
    }
    guard !loss.dryRun || random.seed == nil else {
      throw ValidationError("--random writes a drill file, so it has no --dry-run.")
    }
    guard !hold || (data != nil && files.count == 1 && json == nil && html == nil && !summaries.isGiven) else {
      throw ValidationError("--hold takes one drill and --data, and writes no report.")
    }
  }

  func run() async throws {
    if printConfig { return Terminal.print(Drill.printConfig + "\n" + HostList.printConfig) }
    if hold, let data { return try await FaultHolding.run(try Drill.load(files[0]), in: data, loss) }
    if loss.dryRun { return try await approve(chosenDrills()) }
    try OutputFile.refuseShared([("--json", json), ("--html", html), ("--save", random.path)] + summaries.paths)
    for file: String in files where !(BuiltIn.drills.names + BuiltIn.applicationDrills.names).contains(file) {
      try OutputFile.refuseShared([("the drill", file), ("--json", json), ("--html", html)] + summaries.paths)
    }
    let pages = html.map { [$0] + PagePaths.paths($0, of: files) } ?? []
    summaries.emptyEarlierReports(json: json, firstMember: "drill", pages: pages)
    let drills = try chosenDrills()
    let inputs: DrillInputs = DrillInputs(drills, hosts: hosts, prices: cost.pricesPath, tables: starting.paths)
    let outputs = try DrillOutputs(json: json, html: html, summaries: summaries, drills: drills, inputs: inputs)
    try await outputs.summaries.collect("drill") { try await run(drills, outputs, &$0) }
  }

  private func run(_ drills: [Drill], _ outputs: DrillOutputs, _ suites: inout [CheckSuite]) async throws {
    let runs = DrillRuns(busyRetries: machine.busyRetries)
    if selftest { return try await SelftestRun(drills, outputs, keeps: keep).run(runs, &suites) }
    let place = try place()
    try await approve(drills)
    var hasHeld = true
    for (number, drill) in drills.enumerated() {
      let report = try await runs.run(drill, at: place)
      try outputs.write(json: report.json, page: report.html, of: number)
      outputs.show { report.summary(isColoured: $0, showsCostTable: cost.showsTable) }
      suites.append(report.checks)
      if case .own = place,
        let result = try await DrillShrinking(drill: drill, options: random, runs: runs).run(after: report)
      {
        suites[number].checks.append(CheckSuite.Check(name: "the fewest steps", outcome: .skipped, detail: result))
      }
      try runs.checkInterruption()
      hasHeld = hasHeld && report.verdict == .held
    }
    if !hasHeld { throw ExitCode(99) }
  }

  /// Before the first drill starts: none asks for something that is missing, or destroys what it must not.
  private func approve(_ drills: [Drill]) async throws {
    let place = try place()
    try await DrillRuns.check(drills, at: place)
    let losses = try await DrillRun.losses(of: drills, at: place)
    try loss.approve(losses, asJSON: json != nil)
  }

  private func namedDrills() throws -> [Drill] {
    if let drill: Drill = try random.savedDrill(isForCommand: !command.isEmpty, isLikeAmazon: likeAmazon.isOn) {
      return [drill]
    }
    if application.observe, files.isEmpty { return [try Drill.observation(like: nil)] }
    let drills: [Drill] = try (files.isEmpty ? BuiltIn.drills.names : files).map { try Drill.load($0) }
    return application.observe ? try drills.map { try Drill.observation(like: $0) } : drills
  }

  private func chosenDrills() throws -> [Drill] {
    let list: PriceList = try cost.prices()
    let hosts: HostList? = try hosts.map(HostList.init)
    let tables = try starting.read()
    var drills: [Drill] = []
    for var drill in try namedDrills() {
      drill.prices = list
      drill.surround(command)
      drill.loosenTimes(by: machine.timeFactor)
      drill.application.keepsOutput = json != nil || html != nil || summaries.isGiven
      try application.apply(to: &drill.application)
      drill.application.tables = tables
      drill.earlierRelease = earlierRelease
      drill.hosts = hosts
      if likeAmazon.isOn { try drill.runLikeAmazon() }
      drill.writableTables = writeTo
      if selftest, files.isEmpty, hosts != nil,
        let obstacle: String = drill.obstacleOnHosts ?? drill.weakened()?.obstacleOnHosts
      {
        Terminal.note("skipping \(drill.source), which cannot run on hosts: \(obstacle)")
      } else if files.isEmpty, drill.isUpgrade, earlierRelease == nil {
        Terminal.note("skipping \(drill.source): it needs --earlier-release FILE")
      } else if selftest, files.isEmpty, let missing = drill.missingProgram {
        Terminal.note("skipping \(drill.source): \(missing)")
      } else {
        drills.append(drill)
      }
    }
    guard earlierRelease == nil || drills.contains(where: \.isUpgrade) else {
      throw ValidationError("--earlier-release is for drills with 'upgrade: true', such as release-upgrade.")
    }
    return drills
  }

  private func place() throws -> DrillRun.ClusterChoice {
    if let data { return .folder(data) }
    guard let endpoint else { return .own(keeps: keep) }
    return .endpoints(try Endpoint.optionList(endpoint), region: region)
  }
}
