internal import Glibc
internal import Load
internal import Scratch

/// What the commands do: start systems, drive them, write down what was measured, and end everything.
public struct Comparisons {
  public var gantry: String
  public var seconds: Int
  /// Of a case with one client.
  public var loneSeconds: Int
  public var rounds: Int
  public var keys: Int
  public var clients: Int
  /// Where results are kept; nil: they are only printed.
  public var results: String?
  /// A file that has to exist before measuring begins; nil: it begins at once.
  public var waitFor: String?
  /// Only puts and strong reads of all keys by all clients are compared.
  public var isBrief = false
  let interruption: Interruption

  public init(
    gantry: String, seconds: Int, loneSeconds: Int, rounds: Int, keys: Int, clients: Int, results: String?,
    interruption: Interruption
  ) {
    self.gantry = gantry
    self.seconds = seconds
    self.loneSeconds = loneSeconds
    self.rounds = rounds
    self.keys = keys
    self.clients = clients
    self.results = results
    self.interruption = interruption
  }

  /// Gantry against three members of etcd.
  public func etcd(executable: String) throws {
    try compare([.gantry, .etcd(executable: executable)], title: "Against etcd")
  }

  /// Gantry against moto's server.
  public func moto(executable: String, version: String) throws {
    try compare([.gantry, .moto(executable: executable, version: version)], title: "Against moto's server")
  }

  /// The first system against each of the others.
  public func compare(_ choices: [SystemChoice], title: String) throws {
    try withSystems { folder, starting in
      for choice in choices {
        let system: any MeasuredSystem = try choice.start(gantry: gantry, keys: keys, folder: folder, interruption)
        starting(system)
        try fill(system, keys: keys)
      }
    } measure: { turns in
      for case let system as any SharingSystem in turns.systems {
        turns.fillPageCache()
        try system.chooseConnections(keys: keys, clients: clients, seconds: max(1, seconds / 10), interruption)
        try turns.rest()
      }
      return (title, try compare(turns))
    }
  }

  /// Gantry's latencies for the usual operations, at 70 % and 30 % of what it can do.
  public func latencies() throws {
    var cluster: GantryCluster?
    try withSystems { folder, starting in
      let started = try GantryCluster(executable: gantry, folder: folder)
      starting(started)
      cluster = started
      try Latencies.fill(started, keys: keys, interruption)
    } measure: { turns in
      guard let cluster else { fatalError("Measuring follows the start.") }
      let latencies = Latencies(turns: turns, cluster: cluster, keys: keys, clients: clients, seconds: seconds)
      return (Latencies.title, LatencyTables.text(try latencies.run()) + latencies.conditions)
    }
  }

  /// One cluster of Gantry for each number of items, side by side.
  ///
  /// - Parameter isLasting: also measure puts under a lasting load.
  public func growth(sizes: [Int], isLasting: Bool = false) throws {
    var clusters: [Growth.Cluster] = []
    try withSystems { folder, starting in
      for size in sizes {
        let name: String = "\(Numbers.grouped(Double(size))) items"
        let system = try GantryCluster(executable: gantry, folder: folder, name: name)
        starting(system)
        clusters.append(Growth.Cluster(items: size, system: system))
        try fill(system, keys: size)
      }
    } measure: { turns in
      var turns: Turns = turns
      turns.restTimeoutMs = Growth.restTimeoutMs
      // The largest table may not fit.
      turns.cachedFolder = nil
      let growth = Growth(turns: turns, clusters: clusters, clients: clients, seconds: seconds, rounds: rounds)
      let rows: [Growth.Row] = try growth.run()
      let lasting: String = isLasting ? Growth.table(try growth.runLong(after: rows)) : ""
      return (Growth.title, Growth.table(rows) + growth.conditions + lasting)
    }
  }

  /// Gantry at 70 % of what it can do.
  public func tail() throws {
    try withSystems { folder, starting in
      let system = try GantryCluster(executable: gantry, folder: folder)
      starting(system)
      try fill(system, keys: keys)
    } measure: { turns in
      let rows = try Tail(turns: turns, keys: keys, clients: clients, seconds: seconds).run()
      return (Tail.title, Tail.table(rows) + Tail.errors(rows))
    }
  }

  private func compare(_ turns: Turns) throws -> String {
    let rows = try turns.run(rounds: rounds) { round in
      Case.all(keys: keys, clients: clients, seconds: seconds, loneSeconds: loneSeconds, round: round)
        .filter { !isBrief || $0.verb != .staleGet && $0.space.count == keys && $0.clients == clients }
    }
    let names = turns.systems.map(\.name)
    return ComparisonTables.ratios(rows, systems: names) + "\n" + ComparisonTables.absolute(rows, systems: names) + "\n"
      + ComparisonTables.errors(rows, systems: names)
      + ComparisonTables.guarantees(turns.systems) + "\n"
      + "Closed loop, 512-byte values, the same keys in the same order at "
      + "each; \(seconds) s a case (\(loneSeconds) s with one client), "
      + "\(rounds == 1 ? "one round" : "means of \(rounds) rounds in turns"). System CPU is that of all processes, with "
      + "what was flushed after the last answer.\n"
  }

  // MARK: Beginning and end

  private func fill(_ system: any MeasuredSystem, keys: Int) throws {
    Progress.note("\(system.name): putting \(Numbers.grouped(Double(keys))) rows")
    try system.fill(keys: keys, interruption)
  }

  /// - Parameter start: starts systems, hands each over at once, and fills them.
  private func withSystems(
    start: (_ folder: String, _ starting: (any MeasuredSystem) -> Void) throws -> Void,
    measure: (Turns) throws -> (title: String, body: String)
  ) throws {
    let folder = TemporaryFolder()
    var systems: [any MeasuredSystem] = []
    defer {
      Progress.note("ending what was started")
      for system in systems { system.end() }
      folder.remove()
    }
    Progress.note("starting")
    try start(folder.path) { systems.append($0) }
    let turns = Turns(systems: systems, interruption: interruption, note: Progress.note, cachedFolder: folder.path)
    try turns.rest()
    try turns.rest(afterMs: systems.map(\.deferralMs).max() ?? 0)
    // The kernel would write the rest of the rows during a turn.
    sync()
    try waitForFile()
    let machine = try Machine.description(syncIn: folder.path)
    let result = try measure(turns)
    var notes: String = ""
    for note in systems.flatMap(\.notes) where !notes.contains(note) { notes += "- \(note)\n" }
    try publish(result.title, "\(Machine.date). \(machine)\n\n\(result.body)\n\(notes)")
  }

  private func publish(_ title: String, _ body: String) throws {
    print("\(title)\n\n\(body)")
    fflush(nil)
    guard let results else { return }
    var file = ResultsFile(Files.text(results) ?? "")
    file.replace(title, with: body)
    try Files.write(file.text, to: results)
  }

  private func waitForFile() throws(ComparisonError) {
    guard let waitFor else { return Progress.note("filled") }
    Progress.note("filled; measuring begins when \(waitFor) exists")
    while access(waitFor, F_OK) != 0 {
      try interruption.check()
      usleep(200_000)
    }
  }
}
