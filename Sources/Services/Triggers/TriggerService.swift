internal import OS
package import ServiceKit
package import Settings

package struct TriggerService: ServiceDescriptor {
  package static let role = "trigger"
  package static let listKey: String? = "triggers"
  package static let summary = "Each calls a function with the changes of a table: gantry trigger."
  package static let duty = ServiceDuty.writes
  package static let keys =
    TriggerPlan.keys + [
      SettingKey(
        "reads", .texts("tables"), default: "[]", "With authentication: more tables that the command may read."),
      SettingKey("writes", .texts("tables"), default: "[]", "With authentication: tables that the command may change."),
    ]

  package let rights: [TableRight]
  package let table: String
  private let workingFolder: String
  /// The keys that pass from the topology to the settings file unchanged.
  private var given: [ServiceSetting] = []

  package init(_ section: SettingsSection, in topology: TopologyFacts) throws(SettingsError) {
    table = try topology.table("table", of: section)
    guard topology.tablesWithStreams.contains(table) else {
      throw section.refusal(of: "table", "is '\(table)', which has no stream; give it a StreamSpecification")
    }
    _ = try TriggerPlan(section, state: "")
    for key in ["reads", "writes"] {
      for name in try section.texts(key) where !topology.tables.contains(name) {
        throw section.refusal(of: key, "names '\(name)', which is not among 'tables'")
      }
    }
    let (reads, writes) = (try section.texts("reads"), try section.texts("writes"))
    rights = ([table] + reads).map(TableRight.read) + writes.map(TableRight.write)
    workingFolder = "/" + Files.resolvedParents(section.file).split(separator: "/").dropLast().joined(separator: "/")
    for key in TriggerPlan.keys where section.has(key.name) {
      switch key.kind {
      case .integer: given.append(.init(key.name, try section.integer(key.name)))
      case .flag: given.append(.init(key.name, try section.flag(key.name)))
      case .texts: given.append(.init(key.name, try section.texts(key.name)))
      default: given.append(.init(key.name, try section.text(key.name)))
      }
    }
  }

  /// A function can write anywhere.
  package var inTrial: Self? { nil }

  package func settings(at place: ServicePlace) -> [ServiceSetting] {
    let files: [ServiceSetting] = [
      .init("state", state(in: place.folder)), .init("workingFolder", workingFolder), .init("keyFile", place.keyFile),
      .init("authorities", place.authorities),
    ]
    return place.api + given + files
  }

  package func details(at place: ServicePlace) -> [String: String] { ["state": state(in: place.folder)] }

  /// The function has got every change before this time. Nil if the process's folder does not tell.
  package func completeUntilMs(in folder: String) -> Int? {
    TriggerFolder.checkpoints(in: state(in: folder))?.completeUntilMs
  }

  /// Checkpoints belong to one table, and the topology may name another later.
  private func state(in folder: String) -> String { "\(folder)/\(table)" }
}
