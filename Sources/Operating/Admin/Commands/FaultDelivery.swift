internal import Client
internal import OS
internal import Topology

/// Brings the recorded faults to the processes that run.
///
/// A process that starts is given them by whoever starts it, one that is paused when it goes on. Each delivery carries
/// all that its receiver has to know, so it may come twice; and a command looks at the record again when it is done, so
/// of two commands at once the later record wins everywhere.
struct FaultDelivery: Sendable {
  static let timeoutMs = 10_000
  static let askTimeoutMs = 2_000
  static let retryMs = 20

  let folder: DataFolder
  let http: HTTPClient

  /// Returns when every running process obeys what is recorded, with the record and the names of those that are paused.
  func settle() async throws(CommandError) -> (faults: ClusterFaults, paused: [String]) {
    let deadline = ContinuousClock.now + .milliseconds(Self.timeoutMs)
    while true {
      let description = try ClusterDescription.ofRunning(folder)
      let states = description.processes.filter(\.role.hasLinks).map { ($0, $0.state(in: folder)) }
      let failure = try await refusal(of: states.filter { $0.1 == .up }.map(\.0), description.faults)
      if failure == nil, try ClusterDescription.load(folder)?.faults == description.faults {
        return (description.faults, states.filter { $0.1 == .paused }.map(\.0.name))
      }
      guard ContinuousClock.now < deadline else {
        throw CommandError(
          "the faults are recorded, but \(failure ?? "other commands change them all the time"); try again")
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.retryMs))
    }
  }

  /// Asks all of them at once, so that a slow one takes no time from the others. Nil where each took its faults.
  private func refusal(
    of processes: [DescribedProcess], _ faults: ClusterFaults
  ) async throws(CommandError) -> String? {
    let answers = await withTaskGroup(of: Result<String?, CommandError>.self) { group in
      for process in processes {
        group.addTask {
          do throws(CommandError) {
            return .success(try await refusal(of: process, faults))
          } catch {
            return .failure(error)
          }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
    var failure: String?
    for answer in answers { failure = try answer.get() ?? failure }
    return failure
  }

  /// Nil where the process took its faults, else why it may take them later: it starts, or it ends.
  private func refusal(of process: DescribedProcess, _ faults: ClusterFaults) async throws(CommandError) -> String? {
    guard let endpoint = process.adminEndpoint else { fatalError("cluster.json has an address that is none.") }
    let body = Array(faults.order(for: process.name).utf8)
    do {
      let response = try await http.post("/faults", body: body, to: endpoint, timeoutMs: Self.askTimeoutMs)
      switch response.status {
      case 200:
        let known = String(decoding: response.body, as: UTF8.self).split(whereSeparator: \.isWhitespace)
        if faults.membersToConfirm(by: process.name).allSatisfy({ known.contains($0[...]) }) { return nil }
        throw CommandError(
          "\(process.name) runs an earlier release, which ignores rejects, rates and the loss of large messages. "
            + "Upgrade it, or end the fault on the other processes with: \(folder.command("heal"))")
      case 404:
        throw CommandError(
          "\(process.name) was started without --enable-faults; restart it with: "
            + "\(folder.command("stop \(process.name)")), then start")
      default: return "\(process.name) answers \(response.status)"
      }
    } catch let error as CommandError {
      throw error
    } catch {
      return "\(process.name) did not accept them (\(error))"
    }
  }
}
