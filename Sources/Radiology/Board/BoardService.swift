internal import OS
package import ServiceKit
package import Settings

package struct BoardService: ServiceDescriptor {
  package static let role = "board"
  package static let summary = "Shows worklists: gantry board."
  package static let duty = ServiceDuty.reads
  package static let ports = ["port"]
  package static let keys = [
    SettingKey("table", .text("a table's name"), "One of the tables above, with the keys PK and SK."), .port(),
    SettingKey(
      "logins", .text("a file"), default: "none", "Who may see the board. Needed with 'authentication: required'."),
  ]

  package static func headline(_ process: RunningService) -> String? {
    "The department's board: \(process.usesTLS ? "https" : "http")://\(process.address)"
  }

  private let table: String
  private let logins: String?

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    table = try topology.table("table", of: section)
    logins = try section.given("logins").map(Files.resolvedParents)
    if logins == nil, topology.requiresAuthentication {
      throw topology.file.refusal(
        of: Self.key, "would show patients to users without a signature; give it 'logins: FILE'")
    }
  }

  package var rights: [TableRight] { [.read(table)] }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    place.api + [
      .init("table", table), .init("listen", place.addresses["port"]), .init("certificate", place.certificate),
      .init("logins", logins),
    ]
  }
}
