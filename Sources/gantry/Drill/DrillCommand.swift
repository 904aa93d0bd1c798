internal import ArgumentParser
internal import Client
internal import Drills

struct DrillCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "drill",
    abstract: "Injects faults into a cluster under load, and checks what its clients saw.",
    discussion: """
      A drill starts its topology in a temporary folder and removes it afterwards.
      Exit status: 0 if every expectation held, 99 if one was missed or the drill is invalid, 1 if it could not run.
      A drill is valid only if each fault was observed, the load ran throughout and used the broken parts, and each \
      expectation was measured. An invalid drill says which proof is missing. With --endpoint no faults are injected, \
      so the drill cannot hold: it only measures the expectations.
      Ctrl-C stops the drill and prints a partial report (exit status 130). The drill removes its own cluster; with \
      --data it undoes its faults instead. With --data or --endpoint it deletes the tables that it created.
      --selftest checks that a drill can fail. It removes the safeguard named under 'selftest' in the drill's file \
      (such as replicas, fast elections or durable disks). The expectations listed there must then be missed. It also \
      runs the drill with a total outage and with no fault; neither run may hold. Exit status: 0 if all self-tests \
      pass, otherwise 99.
      Built-in drills: \(BuiltInDrills.names.joined(separator: ", ")).
      Examples:
        gantry drill leader-kill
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
  var files: [String] = []
  @Option(help: ArgumentHelp("Break the cluster that is up in this folder instead of a new one.", valueName: "dir"))
  var data: String?
  @Option(
    help: ArgumentHelp(
      "Run without faults against any DynamoDB API. Separate several URLs with commas.", valueName: "url"))
  var endpoint: String?
  @Option(help: ArgumentHelp("Region of --endpoint.", valueName: "name")) var region = "us-east-1"
  @Option(help: ArgumentHelp("The gantry binary that starts the cluster of an upgrade drill.", valueName: "file"))
  var earlierRelease: String?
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
  @Flag(help: "Print every key of a drill's file with its default, unit and meaning, then exit.") var printConfig =
    false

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
    let drills = try chosenDrills()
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

  private func chosenDrills() throws -> [Drill] {
    var drills: [Drill] = []
    for name in files.isEmpty ? BuiltInDrills.names : files {
      var drill: Drill = try Drill.load(name)
      drill.earlierRelease = earlierRelease
      if files.isEmpty, drill.isUpgrade, earlierRelease == nil {
        Terminal.note("skipping \(name): it needs --earlier-release FILE")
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
    return .endpoints(try Endpoint.plainList(endpoint), region: region)
  }
}
