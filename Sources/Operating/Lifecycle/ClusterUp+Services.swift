internal import Admin
internal import OS
internal import ServiceKit
internal import Topology

extension ClusterUp {
  /// The cluster serves without these processes, so their trouble is told and does not fail the start.
  func awaitServices(_ readiness: Readiness) async throws(CommandError) {
    guard let description: ClusterDescription = try ClusterDescription.load(folder) else { throw Readiness.takenDown }
    for process in description.processes {
      guard let service = process.role.service else { continue }
      // A cluster that was up before keeps a demonstration stopped.
      if description.isComplete, process.role.isOptional, process.state(in: folder) != .up { continue }
      do throws(CommandError) {
        if try await readiness.isServing(process.name, withinMs: service.readyTimeoutMs) { continue }
        progress("\(process.name) is not ready yet; see: \(folder.command("logs \(process.name)"))")
      } catch {
        progress(error.message)
      }
    }
  }
}

extension UpReport {
  /// Whether the report begins with lines of services. Long output would push them off the screen.
  public var hasHeadlines: Bool { !headlines(command: "", dataFlag: "").isEmpty }

  /// Services that people look at come first, demonstrations last.
  func headlines(command: String, dataFlag: String) -> String {
    let processes = ProcessRole.endOrder.reversed().flatMap { role in
      description.processes.filter { $0.role == role && $0.identity != nil }
    }
    return processes.compactMap { process in
      let running = RunningService(
        address: process.address, details: process.details, usesTLS: topology.requiresTLS,
        stopCommand: "\(command) cluster stop \(process.name)\(dataFlag)")
      return process.role.service?.headline(running).map { $0 + "\n" }
    }.joined()
  }
}
