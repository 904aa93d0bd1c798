internal import Admin
package import DocumentKit
package import OS
internal import ServiceKit
package import Settings
package import Topology

/// The document service of a running local cluster.
package struct ClusterDocuments: Sendable {
  private let folder: DataFolder
  private let process: ClusterService

  /// Nil if the cluster has none.
  package init?(of folder: DataFolder) throws(CommandError) {
    guard let process = try ClusterService(DocumentService.self, of: folder) else { return nil }
    (self.folder, self.process) = (folder, process)
  }

  private var settingsPath: String { process.settingsPath }

  package var settings: DocumentSettings { get throws { try DocumentSettings(path: settingsPath) } }

  /// Checks and refills all documents, with the service's own key and certificate.
  package func repairProgram() throws(CommandError) -> Program {
    // The supervisor would take a process with the word `--config` for the service.
    Program(
      executable: try RadiologyProgram.path(), arguments: ["repair-documents", "--config=\(settingsPath)"],
      variables: process.variables)
  }

  /// Reports on standard error. Throws unless every document is whole.
  private func repair() async throws(CommandError) {
    let pid = try repairProgram().spawn(output: .descriptor(2), in: .sameGroup)
    guard await BackgroundThread.run({ Termination.wait(for: pid) }) != 0 else { return }
    throw CommandError(
      "some documents are missing or could not be checked. Mount their tiers and the archive, then run: "
        + "gantry documents repair\(folder.dataFlag)")
  }

  /// Copies all documents into an archive that the cluster has adopted.
  package func refillArchive() async throws {
    guard let archive = try settings.archive else { return }
    if case .folder(let path) = archive.place { try Files.makeFolder(path) }
    try await repair()
  }

  /// Restarts the service with the master key, and seals what it has stored. Can be repeated.
  package func encrypt(with source: MasterKeySource) async throws {
    if try settings.encryption == nil, let text = Files.text(settingsPath) {
      // The line goes where a start would put it, so that `up` sees no changed settings.
      var lines = text.split(separator: "\n").map { "\($0)\n" }
      lines.insert(source.absolute.yaml, at: lines.firstIndex { $0.hasPrefix("logFormat:") } ?? 0)
      try Files.replace(settingsPath, with: lines.joined())
      try Files.syncNames(in: folder.folder(of: process.name))
    }
    let commands = try ProcessCommands(folder, process.name)
    _ = try commands.stop()
    _ = try await commands.start()
    try await repair()
  }
}
