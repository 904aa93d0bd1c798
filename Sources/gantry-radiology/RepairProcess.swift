internal import ArgumentParser
internal import DocumentKit
internal import DocumentStore
internal import Items
internal import OS
internal import Streams

struct RepairProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "repair-documents")

  @OptionGroup var passed: PassedSettings

  func run() throws {
    let (settings, isJSON) = (try DocumentSettings(passed.section(DocumentSettings.keys)), passed.json)
    Signals.block(for: .parent)
    let isWhole = try WatchedTask {
      let report = try await Self.repair(settings)
      try Files.write(Array("\(isJSON ? JSONCoding.encode(report) : report.text)\n".utf8), to: 1, "standard output")
      return report.failureCount == 0
    }.value { Self.exit(withError: ExitCode(128 + $0)) }
    if !isWhole { throw ExitCode.failure }
  }

  private static func repair(_ settings: DocumentSettings) async throws -> DocumentRepair.Report {
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    var repair = DocumentRepair(Documents(DocumentCatalogue(service.client, table: settings.table), settings))
    var told = ContinuousClock.now
    return try await repair.run { count in
      guard told + .seconds(5) < .now else { return }
      told = .now
      try? Files.write(Array("checked \(count) documents\n".utf8), to: 2, "standard error")
    }
  }
}

extension DocumentRepair.Report {
  var failureLines: [String] {
    failures.map { "FAILED: \($0.bucket) \(JSONValue.text($0.key).compact): \($0.reason)" }
  }

  fileprivate var text: String {
    failureLines.map { $0 + "\n" }.joined()
      + "Documents checked: \(objects). Failed: \(failureCount). Chunks refilled: \(refilledChunks)."
  }
}
