internal import Glibc
internal import OS
internal import Topology

/// The nodes of a supervisor that run on other hosts. Confined to whoever holds the supervisor's lock.
///
/// Each has a stand-in among the supervisor's children: a shell that waits for the host's prefix. It ends when the node
/// ends, and is paused once the node is. So commands and drills see the state of a node as they do on one machine.
struct HostedNodes: Sendable {
  private struct Hosted: Sendable {
    var plan: ClusterPlan.Process
    var shell: HostShell
    /// On the host, as a word for its shell.
    var folder: String
    /// The input of the shell that runs the node. It kills the node when this closes.
    var lifeline: Int32?
    var rules: String = ""
  }

  private var nodes: [Hosted] = []
  private var cluster: String = ""

  /// Of nftables.
  private var table: String { "inet gantry_\(cluster)" }

  /// Makes a folder on each host. The host's shell removes it when its input ends, with the node and the firewall's rules.
  mutating func open(_ plans: [ClusterPlan.Process], cluster: String) throws(CommandError) {
    self.cluster = cluster
    for plan: ClusterPlan.Process in plans {
      guard let host: DrillHost = plan.host else { continue }
      let (shell, folder) = (try HostShell(host), ShellWord.quoted(host.workFolder(of: cluster)))
      nodes.append(Hosted(plan: plan, shell: shell, folder: folder))
      let commands: String = """
        clean() {
          exec >/dev/null 2>&1
          nft delete table \(table)
          for _ in 1 2 3; do kill -KILL "$(cat \(folder)/pid)" && sleep 1 || break; done
          rm -rf \(folder)
        }
        mkdir -m 700 \(folder) && trap clean EXIT && trap exit HUP INT TERM PIPE
        """
      try shell.run(commands, to: "make a folder in \(host.folder)")
    }
  }

  /// Returns the hosts that did not confirm that they have cleaned up.
  mutating func close() -> [String] {
    defer { nodes = [] }
    return nodes.filter { !$0.shell.close() }.map(\.shell.host.name)
  }

  /// Starts the node and returns its stand-in. Nil for a process of this machine.
  mutating func start(_ name: String, _ command: Program, in folder: DataFolder) throws(CommandError)
    -> ProcessIdentity?
  {
    guard let index: Int = nodes.firstIndex(where: { $0.plan.name == name }) else { return nil }
    let (host, settings) = (nodes[index].shell.host, folder.settingsPath(of: name))
    let words: [String] = command.arguments.map { $0 == settings ? "settings.yaml" : ShellWord.quoted($0) }
    let script: String = Self.script(nodes[index], "\(try host.program()) \(words.joined(separator: " "))")
    let line = try DetachedSupervisor.lifeline()
    defer { Glibc.close(line.reading) }
    release(name)
    nodes[index].lifeline = line.writing
    // By `--config` and the file ``Orphans`` knows the stand-in.
    let identity: ProcessIdentity = try Program(
      executable: "/bin/sh", arguments: ["-c", #"shift; "$@"; exit $?"#, "--config", settings] + host.prefix + ["sh"]
    ).start(input: .descriptor(line.reading), output: .file(folder.logPath(of: name)))
    try Files.write(Array(script.utf8), to: line.writing, "to host \(host.name)")
    return identity
  }

  private static func script(_ node: Hosted, _ command: String) -> String {
    """
    {
    cd \(node.folder) && printf %s \(ShellWord.quoted(node.plan.settings ?? "")) >settings.yaml || exit
    exec 3<&0
    \(command) </dev/null 3<&- &
    pid=$!
    echo $pid >pid
    { read -r _ <&3; kill -KILL $pid; } >/dev/null 2>&1 &
    wait $pid
    status=$?
    rm -f pid
    kill $! 2>/dev/null
    exit $status
    }

    """
  }

  /// Signals the node on its host. False for a process of this machine.
  func deliver(_ signal: Int32, to name: String, standIn: Int32) throws(CommandError) -> Bool {
    guard let node: Hosted = nodes.first(where: { $0.plan.name == name }) else { return false }
    let words: [String] =
      switch signal {
      case SIGSTOP: ["STOP"]
      case SIGCONT: ["CONT"]
      case SIGKILL: ["KILL"]
      default: ["TERM", "CONT"]
      }
    let more: String = words.dropFirst().map { " && { kill -\($0) $pid || true; }" }.joined()
    do throws(CommandError) {
      try node.shell.run("pid=$(cat \(node.folder)/pid) && kill -\(words[0]) $pid\(more)", to: "signal \(name)")
    } catch {
      // The node may have ended while its stand-in was paused.
      kill(standIn, SIGCONT)
      throw error
    }
    kill(standIn, signal == SIGSTOP ? SIGSTOP : SIGCONT)
    return true
  }

  /// Lets the host kill the node, without waiting for the host. False for a process of this machine.
  @discardableResult mutating func release(_ name: String) -> Bool {
    guard let index: Int = nodes.firstIndex(where: { $0.plan.name == name }) else { return false }
    if let lifeline: Int32 = nodes[index].lifeline { Glibc.close(lifeline) }
    nodes[index].lifeline = nil
    return true
  }

  /// Makes each host's firewall drop the packets of the links that are cut there.
  mutating func enforce(_ faults: ClusterFaults) throws(CommandError) {
    for index: Int in nodes.indices {
      let rules: String = HostFirewall.chains(of: nodes[index].plan, among: nodes.map(\.plan), faults)
      guard rules != nodes[index].rules else { continue }
      // One transaction. The first line lets the second succeed if there is no table.
      let file: String =
        "table \(table)\ndelete table \(table)\n" + (rules.isEmpty ? "" : "table \(table) {\n\(rules)}\n")
      try nodes[index].shell.run("printf %s \(ShellWord.quoted(file)) | nft -f -", to: "change its firewall")
      nodes[index].rules = rules
    }
  }
}
