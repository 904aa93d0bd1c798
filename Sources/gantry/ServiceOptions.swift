internal import ArgumentParser
internal import ServiceKit
internal import Settings

/// The options that the services of `gantry-radiology` share.
struct ServiceOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The settings, instead of the options above.", valueName: "file")) var config: String?
  @Flag(help: "Print every key of the settings, then exit.") var printConfig = false
  @Flag(help: "Print and log JSON, one object a line.") var json = false

  /// Replaces this process with the service.
  ///
  /// - Parameters:
  ///   - read: how the service reads its settings. A wrong option is then wrong usage.
  ///   - givenSettings: what the command's own options say.
  func run(
    _ service: String, keys: [SettingKey], read: (SettingsSection) throws -> some Any,
    givenSettings: () throws -> [ServiceSetting]
  ) throws {
    if printConfig { return Terminal.print(SettingKey.documentation(keys, title: "gantry \(service)")) }
    if let conflict = ProgramArguments.conflictWithConfig(keeping: ["--json"]) { throw ValidationError(conflict) }
    let flags = json ? ["--json"] : []
    if let config { try RadiologyProgram.run([service, "--config", config] + flags) }
    let text = try givenSettings().map(\.line).joined()
    do { _ = try read(.parse(text, file: "", keys: keys)) } catch let error as SettingsError {
      throw ValidationError(error.message)
    }
    try RadiologyProgram.run([service, "--settings", text] + flags)
  }
}
