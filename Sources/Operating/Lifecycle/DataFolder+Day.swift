internal import Admin
internal import Client
public import OS
public import Topology

extension DataFolder {
  /// For the gateway to finish the message that it has.
  private static let daySettlingMs: Int = 1_000

  /// Runs `body` while the synthetic day, if one runs, sends nothing.
  public func pausingDay<Value>(_ body: () async -> Value) async throws(CommandError) -> Value {
    let processes: [DescribedProcess] = try ClusterDescription.ofRunning(self).processes
    guard let day: DescribedProcess = processes.first(where: { $0.role == .day && $0.state(in: self) == .up }) else {
      return await body()
    }
    let commands: ProcessCommands = try ProcessCommands(self, day.name)
    _ = try commands.pause()
    await Pause.task(milliseconds: Self.daySettlingMs)
    let value: Value = await body()
    _ = try await commands.resume()
    return value
  }
}
