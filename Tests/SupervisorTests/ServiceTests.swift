import OS
import ServiceKit
import Settings
import Testing

@testable import Supervisor
@testable import Topology

private struct TwoPorts: ServiceDescriptor {
  static let role = "viewer"
  static let summary = ""
  static let duty = ServiceDuty.reads
  static let ports = ["port", "webPort"]
  static let keys = ports.map(SettingKey.port)

  init(_ section: SettingsSection, in topology: TopologyFacts) {}

  func settings(at place: ServicePlace) -> [ServiceSetting] { [.init("web", place.addresses["webPort"])] }
}

@Suite struct ServiceTests {
  @Test func aSecondPortIsChosenAndRemembered() throws {
    var topology = try Topology.load("bare")
    try topology.add(TwoPorts.self, from: .parse("viewer: {}", file: "t", keys: [SettingKey("viewer", .any(""), "")]))
    let folder = try temporaryFolder()
    let state = try Recovery.state(folder, topology, publicPort: 0)
    let ports = try #require(try ClusterState.load(folder)?.ports(of: "viewer"))
    let web = try #require(ports.more["webPort"])
    #expect(Set([ports.listen, ports.admin, web]).count == 3)
    #expect(
      ClusterPlan(topology, state, folder).processes.last?.settings?.contains("web: \"127.0.0.1:\(web)\"") == true)
  }
}
