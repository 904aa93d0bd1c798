internal import ArgumentParser
internal import DocumentKit
internal import Items
internal import OS
internal import S3API
internal import ServiceKit
internal import Settings

struct DocumentsProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "documents")

  @OptionGroup var passed: PassedSettings

  func run() throws {
    let settings = try DocumentSettings(passed.section(DocumentSettings.keys))
    var process = ServiceProcess(settings.process, logsJSON: passed.json)
    let server = try DocumentServer(settings, registry: &process.registry, logger: process.logger)
    let isJSON = passed.json || settings.process.logFormat == .json
    try process.run {
      server.isReady
    } warnings: {
      await server.warnings
    } work: {
      try await server.run { url in
        let line = isJSON ? JSONValue.members(["endpoint": .text(url)]).compact : "Documents (S3): \(url)"
        try? Files.write(Array("\(line)\n".utf8), to: 1, "standard output")
      }
    }
  }
}
