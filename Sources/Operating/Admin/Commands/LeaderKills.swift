internal import OS
public import Topology

/// Kills the node that leads the first shard, and starts it again, over and over.
public enum LeaderKills {
  /// Runs until the cluster stops. It leaves a cluster alone while any of its processes is down or paused.
  public static func run(in folder: DataFolder, every interval: Duration, progress: @Sendable (String) -> Void) async {
    while Files.exists(folder.descriptionPath) {
      do {
        try await TaskTimer.sleep(for: interval / 2)
        let status = try await StatusReader(folder).read(checksums: false)
        guard status.processes.allSatisfy({ $0.isReady == true }),
          let leader = status.regions.first?.shards.first?.leader
        else { continue }
        let node = try ProcessCommands(folder, leader)
        progress("fault: the leader \(try node.kill().text)")
        try await TaskTimer.sleep(for: interval / 2)
        progress(try await node.start().text)
      } catch {
        if Files.exists(folder.descriptionPath) { progress("a fault did not complete: \(error)") }
      }
    }
  }
}
