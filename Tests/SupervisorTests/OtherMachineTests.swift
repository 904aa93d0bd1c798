import OS
import Testing

@testable import Supervisor

@Suite struct OtherMachineTests {
  /// All capabilities, and those of a plain `docker run`.
  @Test(arguments: [(UInt64.max, "dac_read_search"), (0xa804_25fb, "dac_override")])
  func postgresGetsTheNarrowestCapabilityThatRootHas(capabilities: UInt64, expected: String) {
    let owner = PostgresOwner(user: 100, group: 100, capabilities: capabilities)
    #expect(owner.canRunServer)
    #expect(owner.command("initdb", []).arguments.contains("--ambient-caps=+\(expected)"))
  }

  @Test(arguments: [("3.4.23", true), ("3.5.16", true), ("3.6.0-rc.1", false), ("3.10.0", false), ("4.0.0", false)])
  func etcdMustHaveVersion2OfItsAPI(version: String, isAccepted: Bool) {
    let output = "etcd Version: \(version)\nGo Version: go1.19.8\n"
    #expect(((try? EtcdSetup.check(version: output)) != nil) == isAccepted)
  }
}
