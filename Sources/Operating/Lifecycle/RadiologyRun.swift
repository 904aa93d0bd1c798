internal import Client
package import OS
internal import ServiceKit
internal import Supervisor
package import Topology

/// One run of the second executable for a local cluster. Only it has the libraries of the radiology services.
package struct RadiologyRun: Sendable {
  private static let roles = ["documents", "filing", "imaging", "fhir"]

  private let folder: DataFolder
  private let cluster: ClusterDescription
  /// The run gets their settings files.
  package let services: [DescribedProcess]

  /// Nil if the cluster has none of them.
  package init?(_ folder: DataFolder, _ cluster: ClusterDescription) {
    self.folder = folder
    self.cluster = cluster
    services = Self.roles.compactMap { role in cluster.processes.first { $0.role.rawValue == role } }
    if services.isEmpty { return nil }
  }

  /// The answer comes through a pipe, because it may name patients.
  package func answer<Answer: Decodable>(to command: String, options: [String] = [], input: Program.Stream = .nothing)
    async throws -> Answer
  {
    var program = try Launcher.command(services[0], folder, cluster.faults)
    program.executable = try RadiologyProgram.path()
    program.arguments =
      [command] + services.map { "--\($0.role.rawValue)=\(folder.settingsPath(of: $0.name))" } + options
    // No service may read the others' tables, so it signs as the administrator.
    program.variables[AWSCredentials.keyFileVariable] = cluster.regions.first?.api?.keyFile ?? ""
    let output = try await BackgroundThread.run { [program] in try Self.output(of: program, input: input) }
    return try JSONCoding.decode(Answer.self, from: output)
  }

  private static func output(of program: Program, input: Program.Stream) throws -> [UInt8] {
    let output = try ChildOutput { pipe throws(CommandError) in
      try program.spawn(input: input, output: pipe, errors: .descriptor(2), in: .sameGroup)
    }
    let status = Termination.wait(for: output.pid)
    guard status == 0 else { throw CommandError("\(program.executable) \(Termination.describe(status))") }
    return Array(output.text.utf8)
  }
}
