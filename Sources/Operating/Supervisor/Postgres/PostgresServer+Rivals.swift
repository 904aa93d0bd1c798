internal import Glibc
package import OS
internal import Topology

/// A promotion by hand leaves two primaries, here called rivals. The one whose mirror the sink has written to last stays.
/// The other one follows it from its next start on, and its former data is kept in `data.former`.
extension PostgresServer {
  /// The sink needs a moment to find a server that was just promoted.
  private static let sinkPatienceMs: Int = 15_000
  private static let sinkPollMs: UInt32 = 300

  /// How far a mirror has come. A change record has its time in whole seconds, so within a second the records count.
  private struct Progress {
    var microseconds: Int = 0
    var records: Int = 0

    var order: (Int, Int, Int) { (microseconds / 1_000_000, records, microseconds) }
  }

  /// The partner, if both have data and neither follows the other.
  var rival: PostgresServer? {
    guard let partner else { return nil }
    let other: PostgresServer = PostgresServer(folder, partner.name)
    return isMade && other.isMade && !isStandby && !other.isStandby ? other : nil
  }

  /// Decides between rivals while both are down.
  /// - Returns: the names of all processes in the order of their start: a server comes after the one that it copies.
  static func settle(
    _ processes: [ClusterPlan.Process], in folder: DataFolder, log: SupervisorLog
  ) throws(CommandError) -> [String] {
    var names: [String] = processes.map(\.name)
    guard let first: Int = processes.firstIndex(where: { $0.partner != nil }),
      let second: Int = processes.lastIndex(where: { $0.partner != nil })
    else { return names }
    let server: PostgresServer = PostgresServer(folder, names[first])
    if let rival: PostgresServer = server.rival {
      let stays: Bool = server.outranks(rival, try server.progress(), try rival.progress())
      log.write(try (stays ? rival : server).stepDown())
    }
    if !server.isMade, PostgresServer(folder, names[second]).isMade { names.swapAt(first, second) }
    return names
  }

  /// Comes before the start of this server alone. The caller holds the lock of its data.
  /// - Returns: what became of its data, if it was a rival.
  package func rejoin() throws(CommandError) -> String? {
    guard let partner else { return nil }
    var note: String?
    if let rival: PostgresServer = rival {
      guard try givesWay(to: rival) else { return nil }
      note = try stepDown()
    }
    if !isMade, PostgresServer(folder, partner.name).isMade { try follow(partner) }
    return note
  }

  /// - Throws: where a start would make two primaries, or would make the older mirror the only one.
  private func givesWay(to rival: PostgresServer) throws(CommandError) -> Bool {
    let own: Progress = try progress()
    let deadline: ContinuousClock.Instant = .now + .milliseconds(Self.sinkPatienceMs)
    while outranks(rival, own, try rival.progress()) {
      guard rival.isRunning else { return false }
      guard ContinuousClock.now < deadline else {
        throw CommandError(
          "\(rival.name) takes writes, but \(name) has the newer mirror. To keep \(rival.name), let the sink catch up and "
            + "try again. To keep \(name), first run: \(folder.command("stop \(rival.name)"))")
      }
      Pause.milliseconds(Self.sinkPollMs)
    }
    guard rival.isRunning else {
      throw CommandError(
        "\(name) has to follow \(rival.name), which is down; first run: \(folder.command("start \(rival.name)"))")
    }
    return true
  }

  /// Of two equal mirrors, that of the server that was promoted last stays.
  private func outranks(_ rival: PostgresServer, _ own: Progress, _ other: Progress) -> Bool {
    own.order != other.order ? own.order > other.order : timeline >= rival.timeline
  }

  /// Each promotion leaves a file with the next number.
  var timeline: Int {
    Files.names(in: "\(dataPath)/pg_wal").filter { $0.hasSuffix(".history") }
      .compactMap { Int($0.prefix(8), radix: 16) }.max() ?? 1
  }

  /// A server that is down opens no port for this.
  private func progress() throws(CommandError) -> Progress {
    let path: String = "\(folder.folder(of: name))/answer.\(getpid())"
    defer { for file: String in [path, path + ".sql"] { _ = try? Files.removeTree(file) } }
    try Files.replace(path, with: "")
    try Files.replace(
      path + ".sql",
      with: "SELECT concat(chr(64), COALESCE(extract(epoch FROM max(greatest(changed_at, caught_up_at))) * 1e6, 0)"
        + "::bigint, chr(64), COALESCE(sum(records), 0), chr(64)) FROM gantry_shards\n")
    _ = try Self.exitStatus(of: try questionCommand(), input: path + ".sql", output: path)
    let answer: String = Files.text(path) ?? ""
    let numbers: [Int] = answer.split(separator: "@").compactMap { Int($0) }
    if numbers.count == 2 { return Progress(microseconds: numbers[0], records: numbers[1]) }
    if answer.contains("\"gantry_shards\" does not exist") { return Progress() }
    let lines: String = ChildLog.lastLines(path, count: 5).map { "\n  " + $0 }.joined()
    throw CommandError(
      "both PostgreSQL servers are primaries, and \(name) does not say how new its mirror is:\(lines)")
  }

  private func questionCommand() throws(CommandError) -> Program {
    if isRunning, let partner, let own: ClusterPlan.Partner = PostgresServer(folder, partner.name).partner {
      return try programs().command("psql", ["-XAtw", "-d", url(port: own.port) + "&connect_timeout=10"])
    }
    try vacate()
    return try programs().command("postgres", ["--single", "-D", dataPath, Self.role])
  }

  /// A server without data copies its partner's. The former data is kept, because users may have tables of their own in it.
  func stepDown() throws(CommandError) -> String {
    "\(name) is the standby now, and its former data is in \(try setDataAside())"
  }

  /// Returns the new path.
  func setDataAside() throws(CommandError) -> String {
    var former = dataPath + ".former"
    var number = 1
    while Files.exists(former) {
      number += 1
      former = "\(dataPath).former.\(number)"
    }
    guard rename(dataPath, former) == 0 else { throw .system("cannot move \(dataPath)", errno) }
    return former
  }
}
