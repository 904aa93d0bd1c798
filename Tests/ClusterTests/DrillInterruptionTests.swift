import Client
import Foundation
import Items
import OS
import Testing
import Topology

extension RealProcesses {
  /// Whoever ends a drill early finds the machine as it was.
  @Suite(.serialized, .alone) struct EndingDrillsEarly {
    private static let text = """
      title: A drill
      topology: one-copy
      load: {duration: 60s, set: [keys=12], rate: 50}
      timeline: [{at: 1s, fault: kill, target: n1, duration: 50s}]
      expect: {lost_acknowledged_writes: 0}
      """

    private struct Run {
      var code: Int32
      var errors: String
      var report: JSONValue?

      /// The drill's own cluster.
      var folder: String {
        get throws {
          String(try #require(errors.split(separator: "starting one-copy in ").dropFirst().first).prefix { $0 != "\n" })
        }
      }
    }

    /// Starts a drill, reads what it says until a text comes, then does `end` to it and waits for it.
    private static func drill(
      _ flags: [String], as drill: String = EndingDrillsEarly.text, until text: String,
      _ end: (Process, Pipe) -> Void
    ) throws -> Run {
      let folder = FileManager.default.temporaryDirectory.appending(path: "gantry-early-\(UUID().uuidString)")
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      defer { try? FileManager.default.removeItem(at: folder) }
      let (file, json) = (folder.appending(path: "d.yaml"), folder.appending(path: "d.json"))
      try drill.write(to: file, atomically: true, encoding: .utf8)
      let process = Process()
      process.executableURL = URL(filePath: TestCluster.binary)
      process.arguments = ["drill", file.path(), "--json", json.path()] + flags
      let errors = Pipe()
      process.standardInput = FileHandle.nullDevice
      process.standardOutput = FileHandle.nullDevice
      process.standardError = errors
      try process.run()
      var said = ""
      while !said.contains(text) {
        let data = errors.fileHandleForReading.availableData
        guard !data.isEmpty else { break }
        said += String(decoding: data, as: UTF8.self)
      }
      end(process, errors)
      process.waitUntilExit()
      let report = (try? Data(contentsOf: json)).flatMap { try? JSONValue(parsing: Array($0)) }
      return Run(code: process.terminationStatus, errors: said, report: report)
    }

    private static func tables(of cluster: TestCluster) async throws -> [String?]? {
      try await HTTPClient.during { http in
        let client = DynamoClient(endpoint: try cluster.endpoint(), http: http)
        return try JSONValue(parsing: try await client.call("ListTables", body: Array("{}".utf8)))["TableNames"]?
          .elements?.map(\.text)
      }
    }

    private static func interrupt(_ process: Process, _ errors: Pipe) {
      // `timeout` signals its command and then the whole group.
      for _ in 1...2 {
        kill(process.processIdentifier, SIGINT)
        usleep(50_000)
      }
      // A full pipe would hold it up.
      while !errors.fileHandleForReading.availableData.isEmpty {}
    }

    @Test func whatADrillHasBrokenIsMadeWhole() async throws {
      try await TestCluster.run { cluster in
        let before = try cluster.processes()
        let run = try Self.drill(["--data", cluster.data], until: "kill n1", Self.interrupt)
        #expect(run.code == 130, "\(run.errors)")
        #expect(run.report?["verdict"]?.text == "invalid" && run.report?["topology"]?.text == "bare")
        #expect(run.report?["invalid"]?.text?.hasPrefix("interrupted after ") == true)
        #expect(run.report?["faults"]?[0]?["fault"]?.text == "kill n1")
        #expect(try cluster.processes().keys.sorted() == before.keys.sorted(), "the killed node runs again")
        try await cluster.waitUntilHealthy()
        let tables = try await Self.tables(of: cluster)
        #expect(tables == [], "the drill's own are gone")
      }
    }

    /// The other steps are broken off at once, and what they have done is undone.
    @Test func aDrillThatFailsInTheMiddleLeavesTheClusterWhole() async throws {
      try await TestCluster.run { cluster in
        let before = try cluster.processes()
        let text = Self.text.replacing("50s}]", with: "50s}, {at: 3s, fault: pause, target: n1, duration: 1s}]")
        let run = try Self.drill(["--data", cluster.data], as: text, until: "cannot be paused") { _, _ in }
        #expect(run.code == 1 && run.errors.contains("undone: start n1"), "\(run.errors)")
        #expect(try cluster.processes().keys.sorted() == before.keys.sorted())
      }
    }

    /// `gantry drill … |& head -2`.
    @Test func aDrillThatNobodyReadsRemovesItsCluster() throws {
      let run = try Self.drill([], until: " answers") { _, errors in try? errors.fileHandleForReading.close() }
      #expect(run.code == 130, "\(run.errors)")
      #expect(try !FileManager.default.fileExists(atPath: run.folder))
      #expect(run.report?["verdict"]?.text == "invalid")
    }

    @Test func aDrillRemovesItsClusterAtSIGTERM() throws {
      // Requests for a dead node would delay the end.
      let text: String = Self.text.replacing("at: 1s", with: "at: 9s")
      let run: Run = try Self.drill([], as: text, until: " answers") { process, errors in
        kill(process.processIdentifier, SIGTERM)
        while !errors.fileHandleForReading.availableData.isEmpty {}
      }
      #expect(run.code == 128 + SIGTERM, "\(run.errors)")
      #expect(try !FileManager.default.fileExists(atPath: run.folder))
      #expect(run.report?["verdict"]?.text == "invalid")
    }

    @Test func aClusterThatIsKeptStaysUp() async throws {
      let text = Self.text.replacing("60s", with: "5s").replacing("50s", with: "3s")
      let run = try Self.drill(["--keep"], as: text, until: "the cluster is kept") { _, _ in }
      let cluster = TestCluster(data: try run.folder)
      defer { _ = try? cluster.cluster("down", "--wipe") }
      #expect(run.errors.contains(", the longest for "), "progress tells of requests that wait for the dead node")
      // A supervisor that ends with the drill has ended by then.
      try await Task.sleep(for: .seconds(1))
      #expect(try cluster.cluster("status").code == 0)
    }

    @Test func aKeptClusterIsRepairedAfterAnInterruption() throws {
      let run: Run = try Self.drill(["--keep"], until: "kill n1") { process, errors in
        Self.interrupt(process, errors)
      }
      let cluster: TestCluster = TestCluster(data: try run.folder)
      defer { _ = try? cluster.cluster("down", "--wipe") }
      #expect(try cluster.processes()["n1"] != nil)
    }

    /// Nobody is left to tidy up: its folder stays, and nothing runs in it.
    @Test(arguments: [false, true])
    func theClusterOfAKilledDrillEnds(withItsChildren: Bool) async throws {
      let run = try Self.drill([], until: " answers") { process, _ in
        let drill: Int32 = process.processIdentifier
        let children: [Int32] = Files.names(in: "/proc").compactMap { Int32($0) }.filter { (pid: Int32) in
          withItsChildren && Files.text("/proc/\(pid)/status")?.contains("\nPPid:\t\(drill)\n") == true
        }
        #expect(children.isEmpty != withItsChildren)
        for pid: Int32 in children + [drill] { kill(pid, SIGKILL) }
      }
      let cluster = TestCluster(data: try run.folder)
      defer { try? FileManager.default.removeItem(atPath: cluster.data) }
      let folder: DataFolder = try DataFolder(existing: cluster.data)
      for _ in 0..<600 where !Orphans.find(in: folder).isEmpty { try await Task.sleep(for: .milliseconds(100)) }
      try await cluster.waitUntilGone()
      #expect(Orphans.find(in: folder).isEmpty)
    }
  }
}
