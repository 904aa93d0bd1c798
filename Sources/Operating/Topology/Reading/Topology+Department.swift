internal import OS
internal import Settings

/// A gateway, a board or a synthetic day of a topology. Each is a client of the first region.
struct DepartmentProcess: Sendable, Equatable {
  var role: ProcessRole
  var name: String
  var table: String
  /// Used if it is free; 0: any free port.
  var port: Int
  /// The file of a board's logins.
  var logins: String?
}

extension Topology {
  public var departmentNames: [String] { department.map(\.name) }

  public var hasGateway: Bool { department.contains { $0.role == .gateway } }

  static let gatewayKey: SettingKey = SettingKey(
    "gateway", .any("a group of keys (name, table, port)"), default: "none", "Takes HL7 messages: gantry hl7.")
  static let boardKey: SettingKey = SettingKey(
    "board", .any("a group of keys (name, table, port, logins)"), default: "none", "Shows worklists: gantry board.")
  static let dayKey: SettingKey = SettingKey(
    "day", .any("a group of keys (name)"), default: "none", "Sends messages about made-up patients to the gateway.")

  static var departmentDocumentation: String {
    ProcessRole.department.map { SettingKey.documentation(processKeys($0), title: "'\($0.rawValue)'") }
      .joined(separator: "\n")
  }

  private static func processKeys(_ role: ProcessRole) -> [SettingKey] {
    let name: SettingKey = SettingKey("name", .text("a name"), default: role.rawValue, "The process's name.")
    guard role != .day else { return [name] }
    let logins: SettingKey = SettingKey(
      "logins", .text("a file"), default: "none", "Who may see the board. Needed with 'authentication: required'.")
    let common: [SettingKey] = [
      name, SettingKey("table", .text("a table's name"), "One of the tables above, with the keys PK and SK."),
      SettingKey(
        "port", .integer(unit: "", 0...65_535), default: "0", "Its port on loopback. If 0 or taken: a free port."),
    ]
    return role == .board ? common + [logins] : common
  }

  /// Tables and authentication must have been read.
  mutating func addDepartment(_ file: SettingsSection) throws(SettingsError) {
    for role in ProcessRole.department {
      guard let section: SettingsSection = try file.section(role.rawValue, keys: Self.processKeys(role)) else {
        continue
      }
      let name: String = try section.text("name")
      if role == .day {
        guard let gateway: DepartmentProcess = department.first(where: { $0.role == .gateway }) else {
          throw file.refusal(of: "day", "needs a 'gateway' to send its messages to")
        }
        department.append(DepartmentProcess(role: role, name: name, table: gateway.table, port: 0))
        continue
      }
      let table: String = try section.text("table")
      guard tables.contains(where: { $0.name == table }) else {
        throw section.refusal(of: "table", "is '\(table)', which is not among 'tables'")
      }
      let logins: String? = section.has("logins") ? Files.resolvedParents(try section.text("logins")) : nil
      if role == .board, logins == nil, authentication.isRequired {
        throw file.refusal(of: "board", "would show patients to users without a signature; give it 'logins: FILE'")
      }
      department.append(
        DepartmentProcess(role: role, name: name, table: table, port: try section.integer("port"), logins: logins))
    }
  }
}
