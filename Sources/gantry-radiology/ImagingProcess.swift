internal import ArgumentParser
internal import ImageAPI
internal import ImageKit
internal import Items
internal import OS
internal import ServiceKit
internal import Settings

struct ImagingProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "imaging")

  @OptionGroup var passed: PassedSettings

  func run() throws {
    let settings = try ImagingSettings(passed.section(ImagingSettings.keys))
    var process = ServiceProcess(settings.process, logsJSON: passed.json)
    let server = try ImagingServer(settings, registry: &process.registry, logger: process.logger)
    let isJSON = passed.json || settings.process.logFormat == .json
    try process.run {
      server.isReady
    } warnings: {
      await server.warnings
    } work: {
      try await server.run { url, dicom in
        let json = JSONValue.members(["endpoint": .text(url), "dicom": .text(dicom)]).compact
        let line = isJSON ? json : "Images (DICOMweb, HealthImaging): \(url)\nImages (C-STORE): \(dicom)"
        try? Files.write(Array("\(line)\n".utf8), to: 1, "standard output")
      }
    }
  }
}
