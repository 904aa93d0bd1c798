internal import Admin
internal import ArgumentParser
internal import OS

struct DoctorCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor", abstract: "Checks libraries, ports, memory and disk of this machine; one line each.",
    discussion: """
      Fails if no cluster could run here, and warns if only some topologies could. It starts a PostgreSQL server \
      for a moment, and runs the other programs that it finds.
      Example: gantry doctor --data /var/lib/gantry
      """)

  @Option(help: ArgumentHelp("The folder that a cluster would use.", valueName: "dir"))
  var data = ClusterOptions.defaultData
  @Flag(help: "Answer in JSON.") var json = false

  func run() throws {
    // A signal waits until the trials have removed their files.
    Signals.block(for: .command)
    let findings = Doctor(dataPath: data).findings()
    var isIdle = false
    let signal = Signals.wait(idleSeconds: 0, whenIdle: { isIdle = true }, until: { isIdle })
    if let signal { Signals.die(of: signal) }
    Terminal.print(json ? Doctor.json(findings) : Doctor.text(findings))
    if findings.contains(where: { $0.verdict == .failure }) { throw ExitCode(1) }
  }
}
