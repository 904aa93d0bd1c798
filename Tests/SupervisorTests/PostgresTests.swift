import Foundation
import Testing

@testable import Admin
@testable import OS
@testable import Supervisor
@testable import Topology

@Suite struct PostgresServerTests {
  @Test func itsURLHasNoPasswordAndTakesAnyPath() throws {
    let folder = try temporaryFolder()
    let inner = try DataFolder(making: folder.path + "/a b?c")
    let url = PostgresServer(inner, "pg").url(port: 5_000)
    #expect(url == "postgresql://gantry@127.0.0.1:5000/gantry?passfile=\(folder.path)/a%20b%3fc/pg/pgpass")
  }

  @Test func twoServersKnowEachOtherAndTheSinkBoth() throws {
    let folder = try temporaryFolder()
    let topology = try Topology.load("standby")
    let state = try Recovery.state(folder, topology, publicPort: 0)
    let plan = ClusterPlan(topology, state, folder)
    try plan.write(folder)
    let ports = try ["postgres", "standby"].map { try #require(state.ports(of: $0)).listen }
    #expect(PostgresServer(folder, "postgres").partner == ClusterPlan.Partner(name: "standby", port: ports[1]))
    #expect(PostgresServer(folder, "standby").partner == ClusterPlan.Partner(name: "postgres", port: ports[0]))
    let sink = try #require(plan.processes.last)
    #expect(
      sink.postgres?.hasPrefix("postgresql://gantry@127.0.0.1:\(ports[0]),127.0.0.1:\(ports[1])/gantry?passfile=")
        == true)
    // A later start without the standby.
    var alone = topology
    alone.postgres?.standby = nil
    try ClusterPlan(alone, state, folder).write(folder)
    #expect(PostgresServer(folder, "postgres").partner == nil)
  }

  @Test func aLostPasswordFileDoesNotEraseTheDatabase() throws {
    let folder: DataFolder = try temporaryFolder()
    let server: PostgresServer = PostgresServer(folder, "postgres")
    try Files.makeFolder(server.dataPath)
    try Files.replace("\(server.dataPath)/postmaster.opts", with: "")
    #expect(refusal { () throws(CommandError) in try server.prepare() }?.contains("pgpass is gone") == true)
    #expect(Files.names(in: server.dataPath) == ["postmaster.opts"])
  }

  @Test func aStartAndAPromotionKeepOutOfEachOthersWay() async throws {
    let folder: DataFolder = try temporaryFolder()
    let topology: Topology = try Topology.load("standby")
    let state: ClusterState = try Recovery.state(folder, topology, publicPort: 0)
    let plan: ClusterPlan = ClusterPlan(topology, state, folder)
    try plan.write(folder)
    try plan.description(state).save(folder)
    try Files.makeFolder(folder.dataPath(of: "standby"))
    try Files.replace(folder.dataPath(of: "standby") + "/standby.signal", with: "")
    let held: Int32 = try #require(try PostgresServer(folder, "postgres").lockData())
    let promotion = #expect(throws: CommandError.self) { try StandbyCommands(folder, "standby").promote() }
    #expect(promotion?.message.hasPrefix("postgres is being started") == true)

    let command: ProcessCommands = try ProcessCommands(folder, "postgres")
    let starting: Task<ProcessCommands.Report, any Error> = Task { try await command.start() }
    try await Task.sleep(for: .milliseconds(100))
    #expect(!Files.exists(folder.logPath(of: "postgres")))
    // A start that has waited for the lock finds no cluster any more.
    try Files.removeTree(folder.descriptionPath)
    FileLock.release(held)
    let start = await #expect(throws: CommandError.self) { try await starting.value }
    #expect(start?.message.hasPrefix("no cluster is up") == true)
  }

  @Test func itIsReadyOnceItsOwnFileSaysSo() throws {
    let folder = try temporaryFolder()
    let server = PostgresServer(folder, "pg")
    let identity = ProcessIdentity(pid: 77, startTime: 1)
    #expect(!server.isReady(identity))
    try Files.makeFolder(folder.dataPath(of: "pg"))
    let path = folder.dataPath(of: "pg") + "/postmaster.pid"
    try Files.replace(path, with: "77\n/d\n1\n5000\n\n127.0.0.1\n0 0\nstarting\n")
    #expect(!server.isReady(identity))
    try Files.replace(path, with: "77\n/d\n1\n5000\n\n127.0.0.1\n0 0\nready   \n")
    #expect(server.isReady(identity))
    // Left by an earlier server.
    #expect(!server.isReady(ProcessIdentity(pid: 78, startTime: 1)) && !server.isReady(nil))
  }

  /// In a new container, the number of a killed server soon belongs to another process.
  @Test(arguments: [false, true]) func locksAreRemovedUnlessTheServerStillRuns(isRunning: Bool) throws {
    let server = PostgresServer(try temporaryFolder(), "pg")
    let sockets = "\(server.dataPath)/\(PostgresPrimary.socketFolder)"
    try Files.makeFolder(sockets)
    let arguments = ["-f", "/dev/null"] + (isRunning ? [server.dataPath] : [])
    let pid = try Program(executable: "/usr/bin/tail", arguments: arguments).spawn(output: .nothing)
    defer {
      kill(pid, SIGKILL)
      _ = Termination.wait(for: pid)
    }
    let locks = ["\(server.dataPath)/postmaster.pid", "\(sockets)/.s.PGSQL.5000.lock"]
    for lock in locks {
      try Files.replace(lock, with: "\(pid)\n\(server.dataPath)\n1\n5000\n\n127.0.0.1\n0 0\nready\n")
    }
    try server.vacate()
    #expect(locks.map(Files.exists) == [isRunning, isRunning])
  }

  /// Every user of a machine can read arguments; settings, `cluster.json` and reports are shown around.
  @Test func aPasswordGoesToAFileAndNowhereElse() throws {
    let folder = try temporaryFolder()
    let choice = MirrorChoice.postgres("postgresql://u:se%3acret@db/x?sslmode=require")
    let (handed, secrets) = SinkPassword.handOver(choice)
    #expect(handed.arguments == ["--postgres", "postgresql://u@db/x?sslmode=require"])
    #expect(secrets == [SinkPassword.variable: "se:cret"])
    let topology = try SinkPassword.moved(try Topology.load("local").mirrored(choice), to: folder)
    let path = folder.folder(of: "sink") + "/pgpass"
    #expect(topology.sink?.postgres == "postgresql://u@db/x?sslmode=require&passfile=\(path)")
    #expect(Files.text(path) == "*:*:*:*:se\\:cret\n")
    #expect(try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
    #expect(SinkPassword.naming("/a b/p", in: "host=h") == "host=h passfile='/a b/p'")
    // Without one the user keeps it elsewhere.
    let without = try Topology.load("local").mirrored(.postgres("postgresql://u@db/x"))
    #expect(try SinkPassword.moved(without, to: folder).sink?.postgres == "postgresql://u@db/x")
    #expect(!Files.exists(path))
  }

  @Test func programsThatAreMissingAreNamedWithWhatToInstall() {
    do throws(CommandError) {
      _ = try PostgresPrograms.find(version: 3, path: [])
      Issue.record("there is no PostgreSQL 3")
    } catch {
      #expect(error.message.contains("PostgreSQL 3, which wrote this data, is not installed"))
      #expect(error.message.contains("apt-get install postgresql-3") && error.message.contains("--no-sink"))
    }
  }

  @Test func aStartMayNameAnotherServerOrNone() throws {
    let local = try Topology.load("local")
    #expect(try local.mirrored(.asInTopology).sink == local.sink)
    let without = try local.mirrored(.none)
    #expect(without.sink == nil && without.postgres == nil)
    let other = try local.mirrored(.postgres("postgresql://x@y/z"))
    #expect(other.postgres == nil && other.sink?.postgres == "postgresql://x@y/z")
    #expect(other.shape == local.shape)
    #expect(throws: CommandError.self) { _ = try Topology.load("bare").mirrored(.postgres("u")) }
  }
}
