internal import Glibc
public import OS
public import Topology

/// A shell on a host, which reads commands from its input. So they pass the prefix as they are, whether it takes words
/// (`ip netns exec`) or joins them for another shell (`ssh`). The shell ends when this process does, however that ends.
struct HostShell: Sendable {
  private static let timeoutMs: Int32 = 15_000
  private static let closeTimeoutMs: Int = 5_000
  private static let outputBytesMax: Int = 4_096
  private static let mark: String = "gantry-status-"

  let host: DrillHost
  private let identity: ProcessIdentity
  private let input: Int32
  private let output: Int32

  init(_ host: DrillHost) throws(CommandError) {
    let (commands, answers) = (try DetachedSupervisor.lifeline(), try DetachedSupervisor.lifeline())
    defer { for end: Int32 in [commands.reading, answers.writing] { Glibc.close(end) } }
    (self.host, input, output) = (host, commands.writing, answers.reading)
    // A prefix that fails closes the pipe.
    signal(SIGPIPE, SIG_IGN)
    identity = try Program(executable: "/bin/sh", arguments: ["-c", #"exec "$@""#, "sh"] + host.prefix + ["sh"])
      .start(input: .descriptor(commands.reading), output: .descriptor(answers.writing))
    do throws(CommandError) {
      try run("PATH=$PATH:/usr/sbin:/sbin", to: "start a shell with '\(host.prefix.joined(separator: " "))'")
    } catch {
      close()
      throw error
    }
  }

  /// Returns when the commands have succeeded. One at a time.
  ///
  /// - Parameter purpose: for the error, after "cannot".
  func run(_ commands: String, to purpose: String) throws(CommandError) {
    // The number tells this answer from the late one to earlier commands.
    let mark: String = "\(Self.mark)\(UInt32.random(in: .min ... .max)):"
    try? Files.write(Array("{\n\(commands)\n} </dev/null 2>&1; echo \(mark)$?\n".utf8), to: input, host.name)
    let parts: [Substring] = read(until: mark).split(separator: mark, omittingEmptySubsequences: false)
    if parts.count == 2, parts[1] == "0\n" { return }
    let said: String = parts[0].split(whereSeparator: \.isNewline).suffix(3).joined(separator: "; ")
    let reason: String = !said.isEmpty ? ": \(said)" : parts.count == 2 ? "" : ": it does not answer"
    throw CommandError("host \(host.name) cannot \(purpose)\(reason)")
  }

  private func read(until mark: String) -> String {
    var bytes: [UInt8] = []
    var chunk: [UInt8] = [UInt8](repeating: 0, count: Self.outputBytesMax)
    var waiting: pollfd = pollfd(fd: output, events: Int16(POLLIN), revents: 0)
    while true {
      let text: String = String(decoding: bytes, as: UTF8.self)
      if text.contains(mark), text.hasSuffix("\n") { return text }
      let ready: Int32 = poll(&waiting, 1, Self.timeoutMs)
      if ready < 0, errno == EINTR { continue }
      let count: Int = ready > 0 ? Glibc.read(output, &chunk, chunk.count) : 0
      guard count > 0 else { return text }
      bytes = (bytes + chunk[..<count]).suffix(Self.outputBytesMax)
    }
  }

  /// Ends the shell, which then runs its trap. False if it did not end in time. Call it once.
  @discardableResult func close() -> Bool {
    Glibc.close(input)
    let hasEnded: Bool = Termination.waitUntilDead([identity], timeoutMs: Self.closeTimeoutMs)
    if !hasEnded { kill(-identity.pid, SIGKILL) }
    waitpid(identity.pid, nil, WNOHANG)
    Glibc.close(output)
    return hasEnded
  }
}

extension HostList {
  /// Throws unless each host that the topology needs can run its node, and cut its links if `cutsLinks`.
  public func check(_ topology: Topology, cutsLinks: Bool) throws(CommandError) {
    let used: [DrillHost] = Array(try topology.placed(on: self).hosts.values)
    for host: DrillHost in hosts where used.contains(host) {
      let shell: HostShell = try HostShell(host)
      defer { shell.close() }
      try shell.run("\(try host.program()) --version", to: "run gantry (name its path there with the key 'gantry')")
      let folder: String = ShellWord.quoted(host.folder)
      try shell.run("test -d \(folder) && test -w \(folder)", to: "write into \(host.folder) (see the key 'folder')")
      if cutsLinks {
        try shell.run("nft list tables", to: "cut links (install nftables, and let the prefix run as root)")
      }
    }
  }
}

extension DrillHost {
  /// As a word for the host's shell.
  func program() throws(CommandError) -> String {
    if let gantry { return ShellWord.quoted(gantry) }
    return ShellWord.quoted(try Program.ownExecutable())
  }
}
