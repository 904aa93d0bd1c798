internal import Admin
internal import Client
public import OS
public import Topology

extension DataFolder {
  /// For a service to finish the work that it has.
  private static let settlingMs = 1_000

  /// Runs `body` while no service sends made-up work.
  public func pausingDemonstrations<Value>(_ body: () async -> Value) async throws(CommandError) -> Value {
    let senders = try ClusterDescription.ofRunning(self).processes.filter {
      $0.role.isOptional && $0.state(in: self) == .up
    }
    for sender in senders { _ = try ProcessCommands(self, sender.name).pause() }
    if !senders.isEmpty { try? await TaskTimer.sleep(for: .milliseconds(Self.settlingMs)) }
    let value = await body()
    for sender in senders { _ = try await ProcessCommands(self, sender.name).resume() }
    return value
  }
}
