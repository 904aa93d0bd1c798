internal import FHIRAPI
internal import ImageAPI
internal import Items
internal import OS
internal import S3API
internal import ServiceKit
internal import Settings

protocol ListeningServer: Sendable {
  var isReady: Bool { get }
  var warnings: [String] { get async }
}

extension DocumentServer: ListeningServer {}
extension FHIRServer: ListeningServer {}
extension ImagingServer: ListeningServer {}

extension PassedSettings {
  /// Prints a server's addresses, in one of these forms.
  typealias Announce = @Sendable (_ text: String, _ json: KeyValuePairs<String, JSONValue>) -> Void

  /// Runs a server until the process is stopped.
  func serve<Server: ListeningServer>(
    _ settings: ProcessSettings, make: (inout ServiceProcess) throws -> Server,
    work: @escaping @Sendable (Server, _ announce: @escaping Announce) async throws -> Void
  ) throws {
    var process = ServiceProcess(settings, logsJSON: json)
    let (server, isJSON) = (try make(&process), json || settings.logFormat == .json)
    try process.run {
      server.isReady
    } warnings: {
      await server.warnings
    } work: {
      try await work(server) { text, members in
        try? Files.write(
          Array("\(isJSON ? JSONValue.members(members).compact : text)\n".utf8), to: 1, "standard output")
      }
    }
  }
}
