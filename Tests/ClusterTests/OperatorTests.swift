import Foundation
import Items
import OS
import Testing
import Topology

@testable import Admin
@testable import Supervisor

private let hasPostgres: Bool = (try? PostgresPrograms.find()) != nil

extension RealProcesses {
  /// Commands that meet a cluster in which something is wrong already.
  @Suite(.serialized, .sideBySide) struct Operating {
    /// One shard, with a replica on every node.
    private func topology(nodes: Int, coordinator: String = "c1") -> String {
      let names: String = (1...nodes).map { "{name: n\($0)}" }.joined(separator: ", ")
      return """
        regions:
          - {name: us-east-1, shards: 1, replication: \(nodes), nodes: [\(names)], coordinators: [{name: \(coordinator)}]}

        """
    }

    @Test func twoDeadNodesOfFiveAreReplacedButNotThree() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 5)) { cluster in
        try await cluster.waitForHealthyVerdict()
        try cluster.succeed("kill n1", "kill n2")
        #expect(try cluster.cluster("replace", "n3").errors.contains("n1 is down"))
        try cluster.succeed("replace n1 --with n6", "replace n2 --with n7")
        try await cluster.waitForHealthyVerdict()
        try cluster.succeed("kill n3", "kill n4", "kill n5")
        #expect(try cluster.cluster("replace", "n3").errors.contains("n4 is down"))
      }
    }

    @Test func aNewNodeDoesNotInheritTheFaultsOfItsName() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 3)) { cluster in
        try await cluster.waitForHealthyVerdict()
        try cluster.succeed("disk n1 --full", "partition n1 n2,n3,c1", "replace n1 --with n4")
        try #require(try ClusterDescription.ofRunning(DataFolder(existing: cluster.data)).faults.isEmpty)
        try cluster.succeed("replace n4 --with n1")
      }
    }

    @Test func addFailsIfAnotherCommandGivesItsNodeUp() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 3)) { cluster in
        try await cluster.waitForHealthyVerdict()
        // While the lock is shared, no command takes out a node that is not a member yet.
        let folder = try DataFolder(existing: cluster.data)
        let held: Int32 = try #require(try CommandLock.take(.together, folder))
        defer { close(held) }
        try MemberProcesses(folder: folder).order(.add, "n4")
        try cluster.succeed("partition n4 n1,n2,n3")
        let add = try Background(["cluster", "add", "n4", "--data", cluster.data])
        try await add.wait { $0.errors.contains("is being added") || !$0.isRunning }
        try cluster.succeed("drain n4")
        try await add.waitForEnd()
        #expect(add.code == 1 && add.errors.contains("n4 is not a member"), "\(add.errors)\(add.output)")
      }
    }

    @Test func aProcessThatCannotBeRecordedDoesNotRun() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 1)) { cluster in
        let folder = try DataFolder(existing: cluster.data)
        try cluster.succeed("kill c1")
        while try cluster.processes()["c1"] != nil { try await Task.sleep(for: .milliseconds(20)) }
        let description = try ClusterDescription.ofRunning(folder)
        // As on a full disk, the file cannot be replaced.
        try Files.removeTree(folder.descriptionPath)
        try Files.makeFolder(folder.descriptionPath)
        let answer = try ControlClient.ask(ControlRequest(.start, "c1"), folder)
        try Files.removeTree(folder.descriptionPath)
        try description.save(folder)
        try #require(answer?.line.contains("cannot write") == true)
        #expect(Orphans.find(in: folder).map(\.name) == ["n1"])
        try cluster.succeed("start c1")
      }
    }

    @Test func downEndsAPausedSupervisor() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 1)) { cluster in
        let folder = try DataFolder(existing: cluster.data)
        let supervisor: ProcessIdentity = try ClusterDescription.ofRunning(folder).supervisor
        kill(supervisor.pid, SIGSTOP)
        defer { if supervisor.isAlive { kill(supervisor.pid, SIGCONT) } }
        while !supervisor.isPaused { try await Task.sleep(for: .milliseconds(20)) }
        try cluster.succeed("down")
        #expect(Orphans.find(in: folder).isEmpty)
      }
    }

    @Test func anotherTopologyLeavesTheNodesAlone() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 1)) { cluster in
        let other = try cluster.cluster("up", "--topology", "global-small", "--port", "0", "--detach")
        #expect(other.errors.contains("folder of its own") && !other.errors.contains("drain"), "\(other.errors)")
        try cluster.succeed("add x", "down")
        let file: String = cluster.data + "/renamed.yaml"
        try Files.replace(file, with: topology(nodes: 1, coordinator: "x"))
        defer { try? Files.removeTree(file) }
        let up = try cluster.cluster("up", "--topology", file, "--port", "0", "--detach")
        #expect(up.code == 1 && up.errors.contains("x is a node that was added"), "\(up.errors)")
      }
    }

    @Test func logsAsJSONHaveEveryLine() async throws {
      try await TestCluster.run(topologyText: topology(nodes: 1)) { cluster in
        try cluster.succeed("down")
        let lines: [String] = ["a \"b\"\t\\", "", String(repeating: "€", count: 30_000), "cut off"]
        let bytes: [UInt8] = Array(lines.joined(separator: "\n").utf8) + [0xE2]
        try Data(bytes).write(to: URL(filePath: DataFolder(existing: cluster.data).logPath(of: "n1")))
        let documents = try cluster.cluster("logs", "n1", "--json").output.split(separator: "\n")
        let read: [String] = try documents.compactMap { try JSONValue(parsing: Array($0.utf8))["line"]?.text }
        #expect(read.last == "cut off\u{FFFD}")
        #expect(read.dropLast() == lines.dropLast())
      }
    }

    @Test(.enabled(if: hasPostgres, "skipped: PostgreSQL is not installed"))
    func upDoesNotWaitForChangesThatNeverEnd() async throws {
      try await TestCluster.run(topology: "local") { cluster in
        // A start without --json waits for the load.
        try cluster.succeed("down", "up --topology local --port 0 --detach")
        let url: String = try #require(try cluster.description()["regions"]?[0]?["sink"]?["postgres"]?.text)
        // As while clients write, no reader finds the end of its shard.
        _ = try Psql(url, DataFolder(existing: cluster.data)).show(
          """
          CREATE FUNCTION behind() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.caught_up_at = NULL; RETURN NEW; END';
          CREATE TRIGGER behind BEFORE UPDATE ON gantry_shards FOR EACH ROW EXECUTE FUNCTION behind()
          """)
        let up = try cluster.cluster("up", "--topology", "local", "--port", "0", "--detach")
        #expect(up.code == 0 && up.errors.contains("still receiving changes"), "\(up.errors)")
      }
    }
  }
}

extension TestCluster {
  /// For any number of replicas.
  fileprivate func waitForHealthyVerdict() async throws {
    for _ in 0..<300 {
      if try cluster("status", "--expect-healthy").code == 0 { return }
      try await Task.sleep(for: .milliseconds(200))
    }
    throw Failure(text: try cluster("status").output)
  }

  /// Runs `gantry cluster` commands one after the other.
  fileprivate func succeed(_ commands: String...) throws {
    for command in commands {
      let run: Run = try Self.gantry(["cluster"] + command.split(separator: " ").map(String.init) + ["--data", data])
      try #require(run.code == 0, "\(command): \(run.errors)")
    }
  }
}
