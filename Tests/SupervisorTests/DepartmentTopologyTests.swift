import EmbeddedFiles
import Settings
import Testing

@testable import OS
@testable import Topology

@Suite struct DepartmentTopologyTests {
  @Test(arguments: [
    ("day: {name: day}", "needs a 'gateway'"), ("board: {table: other}", "not among 'tables'"),
    ("authentication: required\nboard: {table: ris-patient-tracking}", "give it 'logins: FILE'"),
    ("triggers: [{table: ris-patient-tracking}]", "or 'url' is needed"),
    ("triggers: [{table: ris-patient-tracking, command: [cat], writes: [other]}]", "not among 'tables'"),
    ("triggers: [{name: n1, table: ris-patient-tracking, command: [cat]}]", "two processes named"),
  ])
  func aProcessThatCannotWorkIsRefused(line: String, reason: String) {
    let error: SettingsError? = #expect(throws: SettingsError.self) {
      try Topology.parse(BuiltIn.topologies.text("local")! + line, source: "t.yaml")
    }
    #expect(error?.message.contains(reason) == true)
  }

  @Test(arguments: [true, false]) func theBoardGetsItsPortUnlessACoordinatorWantsIt(isWanted: Bool) throws {
    // Another test may take a port between its choice and its use.
    do { try expectOwnerOfBoardPort(isWanted) } catch { try expectOwnerOfBoardPort(isWanted) }
  }

  private func expectOwnerOfBoardPort(_ isWanted: Bool) throws {
    let port: Int = try Ports.pick(except: [])
    let topology: Topology = try Topology.parse(
      BuiltIn.topologies.text("local")! + "board: {table: ris-patient-tracking, port: \(port)}", source: "t.yaml")
    var plan: PortPlan = PortPlan(former: nil)
    let publicPort: Int = isWanted ? port : try Ports.pick(except: [port])
    let owners: [String] = try plan.assign(topology, publicPort: publicPort).filter { $0.ports.listen == port }.map(
      \.name)
    #expect(owners == [isWanted ? "c1" : "board"])
  }
}
