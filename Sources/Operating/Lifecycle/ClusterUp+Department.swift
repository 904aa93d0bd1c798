internal import Admin
internal import OS
internal import Topology

extension ClusterUp {
  private static let departmentTimeoutMs: Int = 15_000

  /// The cluster serves without these processes, so their trouble is told and does not fail the start.
  func awaitDepartment(_ readiness: Readiness) async throws(CommandError) {
    guard let description: ClusterDescription = try ClusterDescription.load(folder) else { throw Readiness.takenDown }
    for process in description.processes where ProcessRole.department.contains(process.role) {
      // A cluster that was up before keeps its synthetic day stopped.
      if description.isComplete, process.role.isOptional, process.state(in: folder) != .up { continue }
      do throws(CommandError) {
        if try await readiness.isServing(process.name, withinMs: Self.departmentTimeoutMs) { continue }
        progress("\(process.name) is not ready yet; see: \(folder.command("logs \(process.name)"))")
      } catch {
        progress(error.message)
      }
    }
  }
}

extension UpReport {
  /// The first lines of the report.
  func departmentLines(command: String, dataFlag: String) -> String {
    func running(_ role: ProcessRole) -> DescribedProcess? {
      description.processes.first { $0.role == role && $0.identity != nil }
    }
    let lines: [String?] = [
      running(.board).map { "The department's board: \(topology.scheme)://\($0.address)\n" },
      running(.gateway).map { "The HL7 gateway (MLLP\(topology.requiresTLS ? " over TLS" : "")): \($0.address)\n" },
      running(.day).map {
        "Made-up patients come and go. To end that: \(command) cluster stop \($0.name)\(dataFlag)\n"
      },
    ]
    let text: String = lines.compactMap { $0 }.joined()
    return text.isEmpty ? "" : text + "\n"
  }
}
