package import OS
package import ServiceKit
package import Settings

package struct RedisService: ServiceDescriptor {
  package static let role = "redis"
  package static let summary = "Runs Redis or Valkey for the board's cache."
  package static let duty = ServiceDuty.reads
  package static let runsServer = true
  package static let ports = ["port"]
  package static let keys = [.port(), memoryKey]
  static let memoryKey = SettingKey(
    "memoryMB", .integer(unit: "MB", 8...1_000_000), default: "64", "Beyond it, the least recently used entries go.")

  package static func checkInstallation() throws(CommandError) { _ = try RedisServer.program() }

  package static func passwordFile(in folder: String) -> String { folder + "/password" }

  private let memoryMB: Int

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    memoryMB = try section.integer("memoryMB")
  }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    [.init("listen", place.addresses["port"]), .init("folder", place.folder), .init("memoryMB", memoryMB)]
  }

  package func details(at place: ServicePlace) -> [String: String] {
    ["passwordFile": Self.passwordFile(in: place.folder)]
  }
}
