internal import Glibc
package import OS
internal import Topology

/// Makes a server as a cluster would, starts it, queries it, and removes it.
package enum PostgresTrial {
  /// Returns the folder of the programs that ran.
  package static func run(in parent: String) throws(CommandError) -> String {
    let path = "\(parent)/.gantry-doctor-\(UInt32.random(in: .min ... .max))"
    defer { try? Files.removeTree(path) }
    let folder = try DataFolder(making: path)
    let server = PostgresServer(folder, "postgres")
    let programs = try server.programs()
    try Files.makeFolder(folder.folder(of: server.name))
    try server.prepare()

    let port = try Ports.pick(except: [])
    let log = folder.logPath(of: server.name)
    let pid = try server.command(port: port).spawn(output: .file(log), in: .sameGroup)
    defer {
      kill(pid, SIGQUIT)
      _ = Termination.wait(for: pid)
    }
    let identity = ProcessIdentity(livingPid: pid)
    try server.wait("PostgreSQL takes no connections") { server.isReady(identity) || identity?.isAlive != true }
    guard server.isReady(identity) else {
      throw CommandError("PostgreSQL does not start: \(ChildLog.lastLines(log, count: 3).joined(separator: "; "))")
    }
    _ = try Psql(server.url(port: port), folder).show("SELECT 1")
    return programs.folder
  }
}
