internal import ArgumentParser
internal import Client
internal import Drills

struct DrillCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drill",
    abstract: "Breaks a cluster under load by a timeline of faults, and judges what its clients saw.",
    discussion: """
      A drill starts the topology that it names in a temporary folder and removes it afterwards. Exit status 0: every
      expectation held; 99: one was missed, or nothing is proved; 1: it could not be carried out.
      A drill holds only with a proof: each fault was seen in the cluster, the load went on all the while and used what was
      broken, and each expectation was measured. Where something of it is missing the drill is invalid and says what. So is
      every drill with --endpoint, where nothing can be broken: it shows what its expectations come to without faults.
      Ctrl-C ends it early: its own cluster is removed, with --data what it has broken is made whole, and a report says how
      far it came (exit status 130). With --data or --endpoint the tables that it made are removed.
      --selftest proves that a green drill means something: it runs each drill with a guard taken away that its file names
      under 'selftest' (the copies of a shard, early elections, disks that keep what they say is synced), and looks
      whether just the expectations that the file names turn red. It also runs each with a total outage in the place of its
      faults, and with no fault at all: neither may hold. Exit status 0: all is so; 99: one drill was fooled.
      Built-in drills: \(BuiltInDrills.names.joined(separator: ", ")).
      Examples:
        gantry drill leader-kill
        gantry drill Cluster/drills/*.yaml --html drills.html
        gantry drill my.yaml --data .gantry --json -
        gantry drill --selftest
        gantry drill --print-config
      """)

  @Argument(
    help: ArgumentHelp(
      "Built-in drills, or paths of files; one after the other. With --selftest none means all built-in ones.",
      valueName: "file"))
  var files: [String] = []
  @Option(help: ArgumentHelp("Break the cluster that is up in this folder instead of a new one.", valueName: "dir"))
  var data: String?
  @Option(
    help: ArgumentHelp(
      "Only load and expectations, without faults, against any DynamoDB API; several with commas.", valueName: "url"))
  var endpoint: String?
  @Option(help: ArgumentHelp("Region of --endpoint.", valueName: "name")) var region = "us-east-1"
  @Flag(help: "Leave the drill's own cluster up.") var keep = false
  @Flag(help: "Take a guard away from each drill and see whether it turns red.") var selftest = false
  @Option(
    help: ArgumentHelp("Write the verdicts as JSON, a line for each drill; -: to standard output.", valueName: "file"))
  var json: String?
  @Option(
    help: ArgumentHelp(
      "Write each verdict as one page for a browser; of several drills the name gets theirs.", valueName: "file"))
  var html: String?
  @Flag(help: "Print every key of a drill's file with its default, unit and meaning, and end.") var printConfig = false

  func validate() throws {
    guard printConfig || selftest || !files.isEmpty else {
      throw ValidationError("A drill must be given: a name or a file.")
    }
    guard data == nil || endpoint == nil else { throw ValidationError("--data and --endpoint exclude each other.") }
    guard !keep || (data == nil && endpoint == nil) else {
      throw ValidationError("--keep is for a drill's own cluster.")
    }
    guard !selftest || (data == nil && endpoint == nil) else {
      throw ValidationError("--selftest breaks clusters of its own, and no other one.")
    }
  }

  func run() throws {
    if printConfig { return Terminal.print(Drill.printConfig) }
    let drills = try (files.isEmpty ? BuiltInDrills.names : files).map { try Drill.load($0) }
    let outputs = try DrillOutputs(json: json, html: html, drills: drills)
    let runs = DrillRuns()
    if selftest { return try SelftestRun(drills, outputs, keeps: keep).run(runs) }
    let place = try place()
    try runs.check(drills, at: place)
    var hasHeld = true
    for (number, drill) in drills.enumerated() {
      let report = try runs.run(drill, at: place)
      try outputs.write(json: report.json, page: report.html, of: number)
      outputs.show { report.summary(isColoured: $0) }
      try runs.checkInterruption()
      hasHeld = hasHeld && report.verdict == .held
    }
    if !hasHeld { throw ExitCode(99) }
  }

  private func place() throws -> DrillRun.ClusterChoice {
    if let data { return .folder(data) }
    guard let endpoint else { return .own(keeps: keep) }
    return .endpoints(try Endpoint.plainList(endpoint), region: region)
  }
}
