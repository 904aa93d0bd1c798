internal import Admin
internal import ArgumentParser
internal import OS

struct PauseCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pause", abstract: "Suspends a process (SIGSTOP) until it is resumed.",
    discussion: """
      Its connections stay open, so its peers notice only by timeout. stop, kill and down still work on it.
      Example: gantry cluster pause n1
      """)

  @Argument(help: "A node or coordinator of the topology, or leader: that of the first shard.") var name: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let report = try await options.process(name).pause()
    Terminal.print(options.json ? report.json : report.text)
  }
}

struct ResumeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume", abstract: "Resumes a paused process (SIGCONT).",
    discussion: """
      Link faults that changed during the pause are applied first.
      Example: gantry cluster resume n1
      """)

  @Argument(help: "A node or coordinator of the topology.") var name: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = try ProcessCommands(options.folder(), name)
    let report = try await command.resume()
    Terminal.print(options.json ? report.json : report.text)
  }
}

struct PartitionCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "partition", abstract: "Cuts every link between groups of processes.",
    discussion: """
      No message passes between the groups. A process in no group keeps all its links. A new partition replaces the \
      previous one. It lasts until heal or down, and also applies to processes that start later. It affects links \
      between nodes, and between a coordinator and the nodes of its region. Coordinators still forward requests that \
      are signed for another region.
      Examples:
        gantry cluster partition n1 n2,n3
        gantry cluster partition n1,c1 n2,n3,c2 --reject
        gantry cluster partition us-east-1 eu-west-1
      """)

  @Argument(help: .groups) var groups: [String]
  @Flag(help: "End connections at once and refuse new ones, as a firewall's reject does.") var reject = false
  @OptionGroup var options: RunningClusterOptions

  func validate() throws {
    guard groups.count >= 2 else { throw ValidationError("Two groups or more must be given, such as: n1 n2,n3") }
  }

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, rejects) = (groups, reject)
    try await options.report { () async throws(CommandError) in try await command.partition(names, rejects: rejects) }
  }
}

extension ArgumentHelp {
  fileprivate static let groups = ArgumentHelp(
    "Two or more groups. Each is a region or comma-separated process names.", valueName: "group")
}

struct IsolateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "isolate", abstract: "Drops messages in one direction between two groups of processes.",
    discussion: """
      Connections between the groups time out after a few seconds. The cut adds to existing cuts and lasts until heal \
      or down. Requests signed for another region are still forwarded (see partition).
      Examples:
        gantry cluster isolate --from n1 --to n2,n3
        gantry cluster isolate --from us-east-1 --to eu-west-1
      """)

  @Option(help: ArgumentHelp("The senders: a region or comma-separated process names.", valueName: "group"))
  var from: String
  @Option(help: ArgumentHelp("The receivers, in the same form.", valueName: "group")) var to: String
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (sender, receiver) = (from, to)
    try await options.report { () async throws(CommandError) in
      try await command.isolate(from: sender, to: receiver)
    }
  }
}

struct DelayCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "delay", abstract: "Slows every link between groups of processes.",
    discussion: """
      The delay applies in each direction, so a round trip grows by twice as much. Messages stay in order: a late \
      message holds up later ones. The delay lasts until heal or down, and also applies to processes that start later. \
      Repeat the command with the same groups to replace it. --ms 0 also removes a delay set in the topology. It \
      affects links between nodes, and between a coordinator and the nodes of its region. Requests forwarded to \
      another region are not delayed.
      Examples:
        gantry cluster delay us-east-1 eu-west-1 --ms 50
        gantry cluster delay n1 n2,n3,c1 --ms 20 --jitter 10 --json
      """)

  @Argument(help: .groups) var groups: [String]
  @Option(help: ArgumentHelp("Milliseconds added to each message, each way.", valueName: "n")) var ms: Int
  @Option(help: ArgumentHelp("Random variation of the delay: plus or minus n ms.", valueName: "n")) var jitter = 0
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, delay, jitter) = (groups, ms, jitter)
    try await options.report { () async throws(CommandError) in
      try await command.delay(names, ms: delay, jitterMs: jitter)
    }
  }
}

struct RateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rate", abstract: "Limits how fast processes send to other groups of processes.",
    discussion: """
      Each process sends at most this rate to all other groups together. Its connections share the rate fairly, as \
      with TCP. The limit lasts until heal or down. Repeat the command with the same groups to replace it. Clients' \
      connections and requests forwarded to another region are not limited.
      Examples:
        gantry cluster rate n1 n2 n3 c1 --mbit 100
        gantry cluster rate us-east-1 eu-west-1 --mbit 0.5 --json
      """)

  @Argument(help: .groups) var groups: [String]
  @Option(help: ArgumentHelp("Million bits a second that each process may send.", valueName: "n")) var mbit: Double
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, rate) = (groups, mbit)
    try await options.report { () async throws(CommandError) in try await command.rate(names, mbit: rate) }
  }
}

struct LossCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "loss", abstract: "Drops a share of the messages, or the large ones, between groups of processes.",
    discussion: """
      This drops whole messages: a request, a response or a batch of them. That is harsher than packet loss, which TCP \
      turns into a delay (see delay). The loss lasts until heal or down. Repeat the command with the same groups to \
      replace it. --percent 0 also ends --above-bytes and a loss set in the topology. Requests signed for another \
      region are not dropped (see partition).
      Examples:
        gantry cluster loss us-east-1 eu-west-1 --percent 2
        gantry cluster loss n1 n2,n3 --percent 0.5 --json
        gantry cluster loss c1 n1 --above-bytes 1400
      """)

  @Argument(help: .groups) var groups: [String]
  @Option(help: ArgumentHelp("Percentage of messages to drop, each way.", valueName: "p")) var percent: Double?
  @Option(help: ArgumentHelp("Drop every message that is longer, each way.", valueName: "n")) var aboveBytes: Int?
  @OptionGroup var options: RunningClusterOptions

  func validate() throws {
    guard (percent == nil) != (aboveBytes == nil) else {
      throw ValidationError("Say either --percent or --above-bytes.")
    }
  }

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, share, size) = (groups, percent ?? 0, aboveBytes)
    try await options.report { () async throws(CommandError) in
      if let size { return try await command.loss(names, aboveBytes: size) }
      return try await command.loss(names, percent: share)
    }
  }
}

struct ClockCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "clock", abstract: "Shifts the wall clocks of processes.",
    discussion: """
      Only the time of day changes, in one jump. The offset survives restarts and heal. Remove it with --offset-ms 0 \
      or down.
      Examples:
        gantry cluster clock eu-west-1 --offset-ms 500
        gantry cluster clock n1,c1 --offset-ms -2000 --json
      """)

  @Argument(help: ArgumentHelp("A region or comma-separated process names.", valueName: "names")) var names: String
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Milliseconds added to the clock; negative: it is behind.", valueName: "n"))
  var offsetMs: Int
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, offset) = (names, offsetMs)
    try await options.report { () async throws(CommandError) in try await command.clock(names, offsetMs: offset) }
  }
}

struct DiskCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "disk", abstract: "Makes the disks of nodes full or slow.",
    discussion: """
      On a full disk, files cannot grow but can be overwritten. On a slow disk each sync takes longer, which delays \
      writes. The fault replaces any earlier fault of these disks. It survives restarts and heal. Remove it with \
      --whole or down.
      Examples:
        gantry cluster disk n1 --full
        gantry cluster disk n1,n2 --sync-delay-ms 100
        gantry cluster disk n1,n2 --whole
      """)

  @Argument(help: ArgumentHelp("Comma-separated node names.", valueName: "names")) var names: String
  @Flag(help: "No space is left.") var full = false
  @Option(help: ArgumentHelp("Milliseconds added to each sync.", valueName: "n")) var syncDelayMs = 0
  @Flag(help: "Remove the faults of these disks.") var whole = false
  @OptionGroup var options: RunningClusterOptions

  func validate() throws {
    guard whole != (full || syncDelayMs > 0) else {
      throw ValidationError("Say --full, --sync-delay-ms, both, or --whole alone.")
    }
  }

  func run() async throws {
    let command = FaultCommands(try options.folder())
    let (names, isFull, delay) = (names, full, syncDelayMs)
    try await options.report { () async throws(CommandError) in
      try await command.disk(names, isFull: isFull, syncDelayMs: delay)
    }
  }
}

struct HealCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "heal", abstract: "Restores all links: ends partitions, one-way cuts, delays, rates and losses.",
    discussion: """
      Clock faults, disk faults and the topology's own link settings stay in effect.
      Example: gantry cluster heal
      """)

  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let command = FaultCommands(try options.folder())
    try await options.report { () async throws(CommandError) in try await command.heal() }
  }
}
