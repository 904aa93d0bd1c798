internal import ArgumentParser
internal import Client
internal import Load
internal import Losses
internal import OS

struct LoadCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "load",
    abstract: "Runs a load test against a DynamoDB API and checks the results.",
    discussion: """
      With --rate or --stage, operations start on a fixed schedule (open loop). Latency counts from the scheduled \
      start, so stalls show. Otherwise each client waits for a response before its next request (closed loop), which \
      hides stalls.
      Progress goes to standard error each second, the summary to standard output. After Ctrl-C the load still \
      reports, and exits with status 130, or with 99 if it has missed an --assert.
      Built-in workloads: \(Workload.builtInNames.joined(separator: ", ")). A file of your own can hold any requests:
      --print-config shows every key, and 'gantry record' writes one. A load creates its table if needed and keeps it; --clean-up deletes it.
      It writes to a table of yours only if you name it: with --set table=NAME, or in your workload file. If a \
      built-in workload's table is taken, it makes another one.
      The summary says where the slowest 1 % spent their time, and at which rate Amazon would throttle.
      Examples:
        gantry load --endpoint http://127.0.0.1:8000 --workload ycsb-a --clients 64 --duration 30s
        gantry load --workload ycsb-b --rate 2000 --warm-up 5s --assert 'p99<10ms' --assert 'errors==0' --html run.html
        gantry load --workload put --set records=4 --stage 'ramp 100..5000 30s' --stage 'hold 10s' --clients 256
        gantry load --endpoint us-east-1=http://127.0.0.1:8000,eu-west-1=http://127.0.0.1:8001 --workload ris-day
        gantry load --workload registers --operations 20000 --history h.jsonl && gantry load check h.jsonl
        gantry load --workload shop --find-rate --assert 'checkout.p99<20ms' --html rate.html
        gantry load compare before.json after.json
      """,
    subcommands: [LoadCheckCommand.self, LoadCompareCommand.self, LoadMergeCommand.self])

  @OptionGroup(title: "Target") var target: LoadTarget
  @OptionGroup(title: "Pace") var pace: LoadPace
  @OptionGroup(title: "Several generators") var sharing: LoadSharing
  @OptionGroup(title: "Results") var results: LoadResults
  @OptionGroup(title: "Results") var runResults: RunResults
  @OptionGroup var loss: LossOptions
  @Flag(help: "Do not time single operations. The report then cannot explain its slowest 1 %.") var noExplain = false
  @Flag(help: "Print every key of a workload's file with its default, unit and meaning, then exit.")
  var printConfig = false

  func validate() throws {
    if pace.findRate, runResults.history != nil {
      throw ValidationError("--find-rate runs many loads; it cannot be used with --history.")
    }
    if sharing.part != nil || sharing.startAt != nil, pace.findRate || target.prepareOnly {
      throw ValidationError("--part and --start-at cannot be used with --find-rate or --prepare-only.")
    }
    if sharing.part != nil, runResults.history != nil || target.cleanUp {
      throw ValidationError("--part shares its tables with others; it cannot be used with --history or --clean-up.")
    }
    if target.prepareOnly, !results.assertions.isEmpty || results.summaries.isGiven {
      throw ValidationError("--prepare-only measures nothing; it cannot be used with --assert, --junit or --markdown.")
    }
  }

  func run() async throws {
    if printConfig { return Terminal.print(Workload.printConfig) }
    let plan = try makePlan()
    let assertions = try results.parsedAssertions(kinds: plan.workload.kinds)
    if pace.findRate, !assertions.contains(where: \.limitsRate) {
      throw ValidationError("--find-rate needs an upper limit of latency or errors, such as --assert 'p99<10ms'.")
    }
    if target.noPrepare, runResults.history != nil {
      Terminal.note(
        "warning: 'gantry load check' assumes freshly prepared items. With --no-prepare it may report a false violation."
      )
    }
    // A dry run leaves the reports alone. Any other run empties them first, so that no earlier one passes for its own.
    if loss.dryRun {
      _ = try await approved(plan)
      return
    }
    let interruption = Interruption()
    let file: String? = target.workload.flatMap { Workload.builtInNames.contains($0) ? nil : $0 }
    let files: LoadFiles = try LoadFiles(results, runResults, workload: file)
    try await files.summaries.collect("load") { suites in
      guard let report = try await run(plan, files, assertions, interruption) else { return }
      suites.append(report.checks)
      if report.assertions.contains(where: { !$0.isHeld }) { throw ExitCode(99) }
      if report.isInterrupted { throw ExitCode(interruption.exitCode) }
    }
  }

  /// Nil if it only prepares.
  private func run(
    _ planned: WorkloadPlan, _ files: LoadFiles, _ assertions: [Assertion], _ interruption: Interruption
  ) async throws -> RunReport? {
    if sharing.isLaterPart { try await sharing.wait() }
    var ready = try await approved(planned)
    if pace.findRate || (!prepares && ready.workload.hasTemplates) { try await checkTables(ready) }
    let tables = try await prepares ? prepare(ready, interruption) : PreparedTables(found: ready.workload)
    if target.prepareOnly {
      try files.json?.write(tables.json(workload: ready.workload.name, seed: ready.seed))
      return nil
    }
    await ready.describeTables()
    // With --clean-up an interruption does not end the process, so the run itself waits then.
    if !target.cleanUp { try await sharing.wait() }
    let plan = ready
    let execution = LoadExecution(files: files, interruption: interruption, showsCostTable: runResults.cost.showsTable)
    let finder = pace.findRate ? RateFinder(plan, assertions, rateMax: pace.rateMax ?? LoadLimits.rateMax) : nil
    let outcome = await BackgroundThread.run {
      Result { try finder.map { try execution.run($0, plan) } ?? execution.run(plan, assertions) }
    }
    await leave(tables, plan)
    return try outcome.get()
  }

  private var prepares: Bool { !target.noPrepare && !sharing.isLaterPart }

  /// Templates are checked against the tables also if nothing is prepared. A caller may lack the right to describe them.
  private func checkTables(_ plan: WorkloadPlan) async throws {
    do {
      try await HTTPClient.during { try await plan.workload.checkTables(by: plan.client(http: $0)) }
    } catch let error as CallError {
      Terminal.note("warning: the keys of the tables are not known: \(error)")
    }
  }

  /// Returns the plan with the tables that it may write.
  private func approved(_ planned: WorkloadPlan) async throws -> WorkloadPlan {
    var plan = planned
    let choice = try await plan.chooseTables(prepares: prepares) { table in
      let way =
        planned.workload.hasTemplates ? "tablePrefix=PREFIX" : "table=NAME, or allow it with --set table=\(table)"
      return .lastCopy(advice: "nothing shows that a load made this table. Name a new one with --set \(way)")
    }
    if let notice = choice.notice { Terminal.note(notice) }
    try loss.approve(choice.losses, asJSON: results.json != nil)
    return plan
  }

  private func makePlan() throws -> WorkloadPlan {
    guard let workload = target.workload else { throw ValidationError("--workload NAME or FILE must be given.") }
    let content = try Workload.load(workload, overrides: target.overrides)
    do {
      var settings = try pace.settings(naturalRate: content.naturalRate)
      settings.keepsHistory = runResults.history != nil
      settings.seed = target.seed
      settings.part = sharing.part
      settings.startsAtMs = sharing.startsAtMs
      var plan = WorkloadPlan(content, try target.wire(), settings, seed: target.seed)
      plan.explainsTail = !noExplain
      plan.isStrong = target.strong
      plan.prices = try runResults.cost.prices()
      try plan.check()
      return plan
    } catch let error as LoadError {
      throw ValidationError(error.description)
    }
  }

  private func prepare(_ plan: WorkloadPlan, _ interruption: Interruption) async throws -> PreparedTables {
    let names = plan.workload.tables.map(\.name).joined(separator: ", ")
    let lastWords: String = "interrupted while the table \(names) was prepared; the items already written remain"
    // With an action, an interruption does not end the process. The preparation sees it and stops.
    if target.cleanUp { interruption.act(lastWords: lastWords) {} } else { interruption.say(lastWords) }
    let outcome: Preparation.Outcome = await HTTPClient.during { http in
      await plan.preparation(http: http).run(until: { interruption.hasBegun }, progress: { Terminal.note($0) })
    }
    if outcome.failure == nil && !interruption.hasBegun { return outcome.tables }
    if target.cleanUp { await leave(outcome.tables, plan) }
    if let failure: LoadError = outcome.failure { throw failure }
    throw ExitCode(interruption.exitCode)
  }

  /// Says what the load has left behind, or removes it.
  private func leave(_ tables: PreparedTables, _ plan: WorkloadPlan) async {
    guard target.cleanUp else { return Terminal.note(tables.remains) }
    await HTTPClient.during { http in
      await tables.removeTables(by: plan.clients(http: http)) { Terminal.note($0) }
    }
  }
}
