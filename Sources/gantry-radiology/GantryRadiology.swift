internal import ArgumentParser
internal import Settings
internal import System

/// Users type `gantry`, which checks their options and then becomes this program.
@main
struct GantryRadiology: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "gantry-radiology", abstract: "Gantry's radiology services. Start them with gantry.",
    subcommands: [
      CodesProcess.self, DocumentsProcess.self, FHIRProcess.self, FilingProcess.self, ImagingProcess.self,
      RepairProcess.self, CheckProcess.self, EraseProcess.self, MarkupProcess.self,
    ])

  func validate() { CoreDumps.forbid() }
}

struct PassedSettings: ParsableArguments {
  @Option(help: "A settings file.") var config: String?
  @Option(help: "The text of a settings file.") var settings = ""
  @Flag(help: "Print and log JSON.") var json = false

  func section(_ keys: [SettingKey]) throws -> SettingsSection {
    try config.map { try .load(path: $0, keys: keys) } ?? .parse(settings, file: "the options", keys: keys)
  }
}
