internal import ArgumentParser
internal import FHIRAPI
internal import FHIRKit
internal import Items
internal import OS
internal import ServiceKit
internal import Settings

struct FHIRProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "fhir")

  @OptionGroup var passed: PassedSettings

  func run() throws {
    let settings = try FHIRSettings(passed.section(FHIRSettings.keys))
    var process = ServiceProcess(settings.process, logsJSON: passed.json)
    let server = try FHIRServer(settings, registry: &process.registry, logger: process.logger)
    let isJSON = passed.json || settings.process.logFormat == .json
    try process.run {
      server.isReady
    } warnings: {
      await server.warnings
    } work: {
      try await server.run { url in
        let line = isJSON ? JSONValue.members(["endpoint": .text(url)]).compact : "FHIR R4, HealthLake: \(url)"
        try? Files.write(Array("\(line)\n".utf8), to: 1, "standard output")
      }
    }
  }
}
