internal import ArgumentParser
internal import CallAnalysis
internal import Environment
internal import Exploring
internal import Items
internal import Load
internal import OS

struct ExploreCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore", abstract: "Finds bugs in your application by trying every failure at every call.",
    usage: "gantry explore [<options>] -- <command> ...",
    discussion: """
      The command runs many times on a temporary cluster, so it must not touch anything real. It gets the endpoint and \
      dummy credentials in its environment. Each case starts with only the tables of --tables, runs --before, and \
      lets one or two calls fail. The data must then be as after a run without failures. A command that was killed or \
      reported an error is started again first. After each case the command runs once more, and must still succeed. \
      Calls to S3 go to moto_server, which Gantry starts if it is installed.
      Failures: \(kindNames).
      Exit status: 0 if all held, 99 if something was found or could not be judged, 1 if it could not run.
      Examples:
        gantry explore -- python checkout.py
        gantry explore --tables template.yaml --items stock=stock.csv -- python checkout.py
        gantry explore --before ./create-tables --afterwards ./check-totals --html report.html -- node orders.js
        gantry explore --jobs 4 --budget 5m --require-all --junit explore.xml -- ./orders
        gantry explore --service 5000 --request 'POST /cart/pen' --request 'POST /cart/ink' -- flask run
        gantry explore --before ./fill-orders -- gantry trigger --table orders -- ./handler
        gantry explore --replay lost-answer@UpdateItem.2 -- python checkout.py
      """)

  private static let kindNames = FailureKind.allCases.map(\.rawValue).joined(separator: ", ")

  @Option(help: ArgumentHelp("A line for the shell that creates tables and data, for each case.", valueName: "line"))
  var before: String?
  @Option(help: ArgumentHelp("A line for the shell that checks invariants, and changes nothing.", valueName: "line"))
  var afterwards: String?
  @OptionGroup var service: ExploredServiceOptions
  @OptionGroup var running: RunningOptions
  @OptionGroup var worker: WorkerOptions
  @Option(help: ArgumentHelp("1: single failures. 2: then pairs.", valueName: "number")) var depth = 2
  @Option(help: ArgumentHelp("Try only these failures.", valueName: "kind,…")) var failures: String?
  @Option(help: ArgumentHelp("Try all failures but these.", valueName: "kind,…")) var without: String?
  @Option(
    help: ArgumentHelp(
      "The delay of a late answer or request. Exceed your client's time-out. (default: 2s)", valueName: "time"))
  var late: String?
  @Flag(help: "Stop at the first finding.") var first = false
  @Option(help: ArgumentHelp("Run only this case of a report.", valueName: "case")) var replay: String?
  @Option(help: ArgumentHelp("Findings that do not count, with your reasons.", valueName: "file")) var accept: String?
  @Option(
    help: ArgumentHelp(
      "Do not compare this attribute, nor lines of output that name it; @answer: no output. May be repeated.",
      valueName: "name"))
  var ignore: [String] = []
  @Flag(help: "Let findings name keys.") var showKeys = false
  @Flag(help: "Let findings show the expected and the found values.") var showValues = false
  @OptionGroup var mocking: MockOptions
  @Flag(help: "Give each access key its own tables.") var separateAccessKeys = false
  @Option(help: ArgumentHelp("Write the report as JSON; -: to standard output.", valueName: "file")) var json: String?
  @Option(help: ArgumentHelp("Write the report as an HTML page.", valueName: "file")) var html: String?
  @OptionGroup var summaries: SummaryOptions
  @OptionGroup(title: "Tables at the start") var starting: StartingTablesOptions
  @Argument(parsing: .postTerminator, help: "After --: the command and its arguments.") var command: [String] = []

  func validate() throws {
    guard !command.isEmpty else { throw ValidationError("A command must follow --, as in: gantry explore -- ./orders") }
    guard depth == 1 || depth == 2 else { throw ValidationError("--depth takes 1 or 2.") }
    guard before != "", afterwards != "" else {
      throw ValidationError("--before and --afterwards take a line for the shell.")
    }
  }

  func run() async throws {
    var plan = try plan()
    let paths = [("--json", json), ("--html", html)] + summaries.paths
    try OutputFile.refuseShared([("--accept", accept)] + paths)
    summaries.emptyEarlierReports(json: json, firstMember: "verdict", pages: html.map { [$0] } ?? [])
    let inputs = DrillInputs(lines: command + service.files + starting.paths + [before, afterwards].compactMap { $0 })
    for case (let option, let path?) in paths { try inputs.refuse(option, writingTo: path) }
    let (json, html, summaries) = try (
      json.map { try OutputFile($0) }, html.map { try OutputFile($0) }, summaries.open()
    )
    plan.tables = try starting.read()
    if let accept { plan.accepted = try AcceptedFindings(path: accept) }
    guard Program.canRun(command[0]) else {
      throw CommandError(
        "cannot find the program '\(command[0])', or may not run it; a line for the shell needs -- sh -c LINE")
    }
    let interruption = Interruption()
    let task = Task { [plan] in try await Exploration.run(plan) { Terminal.note($0) } }
    interruption.act { task.cancel() }
    let outcome = await task.result
    if interruption.hasBegun, case .failure = outcome { throw ExitCode(interruption.exitCode) }
    try await summaries.collect("explore") { suites in
      let report = try outcome.get()
      suites = [report.suite]
      try json?.write(report.json.serialized + [UInt8(ascii: "\n")])
      try html?.write(Array(ExplorePage(report).html.utf8))
      (paths.contains { $1 == "-" } ? Terminal.note : Terminal.print)(ExplorePage(report).text)
      if !report.hasHeld, !interruption.hasBegun { throw ExitCode(99) }
    }
    if interruption.hasBegun { throw ExitCode(interruption.exitCode) }
  }

  private func plan() throws -> ExplorePlan {
    func required<Value>(_ value: Value?, _ advice: String) throws -> Value {
      guard let value else { throw ValidationError(advice) }
      return value
    }
    var plan = ExplorePlan(command: command)
    plan.before = before
    plan.afterwards = afterwards
    plan.triesPairs = depth == 2
    plan.stopsAtFirst = first
    plan.showsKeys = showKeys
    plan.showsValues = showValues
    plan.separatesAccessKeys = separateAccessKeys
    try running.apply(to: &plan)
    worker.apply(to: &plan)
    if let late { plan.lateness = try required(Span(text: late), "--late takes a time such as 500ms or 5s.") }
    plan.replay = try replay.map {
      try required(FailureCase($0), "--replay takes a case such as lost-answer@PutItem.1.")
    }
    func kinds(_ list: String) throws -> [FailureKind] {
      try list.split { $0 == "," || $0 == " " }.map {
        try required(FailureKind(rawValue: String($0)), "'\($0)' is no failure; choose among \(Self.kindNames).")
      }
    }
    if let failures { plan.kinds = try plan.kinds.filter(kinds(failures).contains) }
    if let without { try plan.kinds.removeAll(where: kinds(without).contains) }
    let repeated = [("--before", before), ("--afterwards", afterwards), ("--late", late), ("--accept", accept)]
    for case (let option, let value?) in repeated { plan.replayOptions += [option, value] }
    plan.replayOptions += starting.words
    plan.ignored = Set(ignore)
    plan.replayOptions += ignore.map { "--ignore=\($0)" }
    if separateAccessKeys { plan.replayOptions.append("--separate-access-keys") }
    try mocking.apply(to: &plan)
    try service.apply(to: &plan)
    return plan
  }
}
