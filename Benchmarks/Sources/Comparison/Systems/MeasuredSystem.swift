internal import Environment
internal import Load

/// A system that a comparison has started and drives.
protocol MeasuredSystem: AnyObject {
  /// As tables show it.
  var name: String { get }
  /// Of all its processes.
  var pids: [Int32] { get }
  /// What a reader of the results has to know about how it was run.
  var notes: [String] { get }
  /// How long after its last write it begins work that it has put off.
  var deferralMs: Int { get }
  /// The call that stands for a verb, and what the system's documentation promises of it.
  func guarantee(of verb: Verb) -> String
  /// Writes each of the keys once, in the fastest way that the system has.
  func fill(keys: Int, _ interruption: Interruption) throws
  func run(_ settings: LoadSettings, _ verb: Verb, _ space: KeySpace, _ interruption: Interruption) throws -> RunReport
  /// Ends its processes.
  func end()
}

extension MeasuredSystem {
  var deferralMs: Int { 0 }

  /// Sends every call of the source, and throws unless all of them succeed.
  func fill<W: Wire>(
    from source: FillSource, clients: Int, _ wire: W.Settings, _ interruption: Interruption, by: W.Type
  ) throws {
    var settings = LoadSettings(pace: .closed)
    settings.clients = clients
    settings.operations = source.callCount
    settings.timeout = .seconds(60)
    settings.retries = 20
    let report = try follow(settings, wire, source, interruption, by: W.self)
    guard report.total.errors == 0, report.total.count == source.callCount else {
      let causes: String = report.errors.map { "\($0.count) \($0.type)" }.joined(separator: ", ")
      throw ComparisonError("\(name) did not take all rows: \(causes)")
    }
  }

  /// Runs a load until its end or an interruption.
  func follow<W: Wire, Source: OperationSource>(
    _ settings: LoadSettings, _ wire: W.Settings, _ source: Source, _ interruption: Interruption,
    by: W.Type
  ) throws -> RunReport {
    try interruption.check()
    let run = try LoadRun<W, Source>(
      settings, name: RunName(workload: name, endpoints: [], seed: 0), wire: wire, sources: [source])
    var events = LoadEvents()
    if let total = settings.operations { events.second = Progress.follower(of: total) }
    let report = try interruption.during({ try run.run(events) }, stop: { run.stop() })
    try interruption.check()
    return report
  }
}
