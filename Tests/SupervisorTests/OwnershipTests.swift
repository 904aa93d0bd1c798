import Foundation
import Testing

@testable import Admin
@testable import Lifecycle
@testable import OS
@testable import Supervisor
@testable import Topology

/// A user's files in the data folder are neither overwritten nor removed.
@Suite struct OwnershipTests {
  private let mine = #"{"cluster":"mine"}"#

  private func check(_ folder: DataFolder, _ name: String = "local") throws -> String? {
    let topology = try Topology.load(name)
    return refusal { () throws(CommandError) in try folder.checkNames(for: topology) }
  }

  @Test(arguments: [
    "cluster.json", "tables.json", "state.json", "supervisor.log", "supervisor.sock", "lock", "tables.json.new", "n1",
    "sink", "postgres",
  ])
  func aFolderWithoutAClusterIsLeftAlone(name: String) async throws {
    let folder = try temporaryFolder()
    let file = folder.folder(of: name)
    try Files.replace(file, with: mine)
    #expect(try check(folder)?.hasPrefix("\(file) exists and does not belong") == true)
    #expect(try !ClusterDown(folder).stop())
    #expect(throws: CommandError.self) { try ClusterDown(folder).wipe() }
    await #expect(throws: CommandError.self) { try await MemberCommands(folder) { _ in }.add("n4") }
    #expect(Files.names(in: folder.path) == [name] && Files.text(file) == mine)
  }

  @Test func anInterruptedFirstStartIsNoObstacleAndClaimsNothing() throws {
    let folder = try temporaryFolder()
    FileLock.release(try #require(try folder.lock()))
    for name in ["supervisor.log", "state.json.7-1.new"] { try Files.replace(folder.folder(of: name), with: "") }
    #expect(try check(folder) == nil)
    try Files.replace(folder.descriptionPath, with: "mine")
    try ClusterDown(folder).stop()
    try ClusterDown(folder).wipe()
    #expect(Files.names(in: folder.path) == ["cluster.json"])
  }

  @Test func aMissingStateIsNamed() throws {
    let folder = try temporaryFolder()
    try Files.makeFolder(folder.folder(of: "n1"))
    try Files.replace(folder.settingsPath(of: "n1"), with: "")
    #expect(try check(folder)?.hasPrefix("\(folder.statePath) is missing") == true)
  }

  @Test func aFolderThatMayNotBeReadIsNotTakenForEmpty() throws {
    let folder = try temporaryFolder()
    // Root may read everything, so this thread opens files as nobody.
    let symbol: UnsafeMutableRawPointer = try #require(dlsym(nil, "setfsuid"))
    let setFileUser = unsafeBitCast(symbol, to: (@convention(c) (UInt32) -> Int32).self)
    chmod(folder.path, 0)
    _ = setFileUser(65_534)
    let stop: String? = refusal { () throws(CommandError) in _ = try ClusterDown(folder).stop() }
    let wipe: String? = refusal { () throws(CommandError) in try ClusterDown(folder).wipe() }
    _ = setFileUser(geteuid())
    chmod(folder.path, 0o700)
    #expect(stop == "cannot read \(folder.statePath): Permission denied" && wipe == stop)
  }

  @Test func aClusterOwnsOnlyWhatItCreated() throws {
    let folder = try temporaryFolder()
    _ = try Recovery.state(folder, try Topology.load("bare"), publicPort: 0)
    for name in ["n1", "sink"] { try Files.makeFolder(folder.folder(of: name)) }
    let files = ["release.log", "state.json.copy.new", "tables.json"]
    for name in files { try Files.replace(folder.folder(of: name), with: mine) }
    #expect(try check(folder, "bare") == nil)
    #expect(try check(folder, "local")?.contains("/sink exists") == true)
    #expect(try check(folder, "ha")?.contains("/tables.json exists") == true)
    try ClusterDown(folder).wipe()
    #expect(Files.names(in: folder.path) == (files + ["sink"]).sorted())
  }

  @Test func aUsersOwnServerIsNoOrphan() throws {
    let folder = try temporaryFolder()
    let data = folder.dataPath(of: "db")
    try Files.makeFolder(data)
    let server = try Program(executable: "/bin/sh", arguments: ["-c", "sleep 60; true", "-D", data]).start(
      output: .file(data + "/log"))
    defer {
      kill(-server.pid, SIGKILL)
      waitpid(server.pid, nil, 0)
    }
    while Orphans.find(in: folder).isEmpty { usleep(1_000) }
    #expect(try !ClusterDown(folder).stop() && server.isAlive)
  }
}
