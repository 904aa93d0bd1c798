import EmbeddedFiles
import Foundation
import Settings
import Testing

@testable import OS
@testable import Supervisor
@testable import Topology

/// A later start may come from another user or another working directory, or find its folder moved.
@Suite struct RestartTests {
  private static func canGiveFilesAway() throws -> Bool {
    let folder: DataFolder = try temporaryFolder()
    return geteuid() == 0 && chown(folder.path, 65_534, 65_534) == 0
  }

  @Test(.enabled(if: try canGiveFilesAway(), "needs a privilege: to give files to another user"))
  func rootIsRefusedAnotherUsersClusterButNotTheirFolder() throws {
    let folder: DataFolder = try temporaryFolder()
    let topology: Topology = try Topology.load("bare")
    try #require(chown(folder.path, 65_534, 65_534) == 0)
    try folder.checkNames(for: topology)
    _ = try Recovery.state(folder, topology, publicPort: 0)
    try folder.checkNames(for: topology)
    try #require(chown(folder.statePath, 65_534, 65_534) == 0)
    let message: String? = refusal { () throws(CommandError) in try folder.checkNames(for: topology) }
    #expect(message?.hasPrefix("the cluster in \(folder.path) belongs to the user ") == true)
    #expect(Files.names(in: folder.path) == ["state.json"])
  }

  @Test func theTopologyIsRememberedByItsAbsolutePath() throws {
    let folder: DataFolder = try temporaryFolder()
    let text: String = try #require(BuiltIn.topologies.text("bare"))
    let absolute: String = try Files.resolved(".") + "/conf dir/shop.yml"
    for (typed, remembered) in [("bare", "bare"), ("conf dir/shop.yml", absolute), (absolute, absolute)] {
      _ = try Recovery.state(folder, try Topology.parse(text, source: typed), publicPort: 0)
      #expect(DataFolder.usualTopology(at: folder.path) == remembered)
    }
    var state: ClusterState = try #require(try ClusterState.load(folder))
    #expect(state.topology == "conf dir/shop.yml")
    state.topologyPath = nil
    try state.save(folder)
    #expect(DataFolder.usualTopology(at: folder.path) == "conf dir/shop.yml")
    // The file has moved, and the typed path finds it.
    (state.topology, state.topologyPath) = (folder.statePath, absolute)
    #expect(state.lastTopology == folder.statePath)
  }

  @Test(arguments: ["tls", "authentication"])
  func theWordOnIsNotTakenForOff(key: String) throws {
    let text: String = try #require(BuiltIn.topologies.text("bare")) + "\n\(key): on\n"
    let error: (any Error)? = #expect(throws: (any Error).self) { try Topology.parse(text, source: "on.yaml") }
    #expect(error.map { "\($0)" }?.hasSuffix("did you mean 'required'?") == true)
  }

  @Test(arguments: [true, false])
  func onlyAGeneratedMasterKeyMovesWithItsFolder(isGenerated: Bool) throws {
    let (old, new): (DataFolder, DataFolder) = (try temporaryFolder(), try temporaryFolder())
    let foreign: MasterKeySource = .file("/other/keys.d/master.key")
    var topology: Topology = try Topology.load("bare")
    topology.encryption = isGenerated ? MasterKeySource.file(KeyFolder(of: old).masterPath) : foreign
    let plan: ClusterPlan = ClusterPlan(topology, try Recovery.state(old, topology, publicPort: 0), old)
    let settings: String = try #require(plan.processes.first { $0.name == "n1" }?.settings)
    for path in [new.dataPath(of: "n1"), KeyFolder(of: new).path] { try Files.makeFolder(path) }
    try Files.replace(new.settingsPath(of: "n1"), with: settings)
    try Files.replace("\(new.dataPath(of: "n1"))/\(MasterKeySource.nodeRing)", with: "")
    try Files.replace(KeyFolder(of: new).masterPath, with: "")
    let expected: MasterKeySource = isGenerated ? .file(KeyFolder(of: new).masterPath) : foreign
    #expect(new.nodesMasterKey == expected)
  }
}
