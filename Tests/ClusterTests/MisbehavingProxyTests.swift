import Client
import Foundation
import Items
import Testing

extension RealProcesses {
  /// An expectation is worth what it notices. It takes a minute, and a busy machine misbehaves by itself.
  @Suite(
    .serialized, .alone,
    .enabled(if: ProcessInfo.processInfo.environment["GANTRY_PROXY"] != nil, "set GANTRY_PROXY=1 on a quiet machine"))
  struct Misbehaviour {
    private static let drill = """
      title: A drill
      load: {duration: 6s, set: [keys=12], rate: 400, answer_within: 8s}
      timeline: [{at: 1s, fault: kill}]
      expect: {linearizable: true, errors_max: 0}
      """

    /// What each expectation said, by its place in the drill; nil where it was not measured.
    private static func held(_ fault: MisbehavingProxy.Fault?, _ cluster: TestCluster) throws -> [Bool?] {
      let proxy = MisbehavingProxy(fault, before: UInt16(try cluster.endpoint().port))
      defer { proxy.stop() }
      let file = FileManager.default.temporaryDirectory.appending(path: "gantry-proxy-\(UUID().uuidString).yaml")
      try drill.write(to: file, atomically: true, encoding: .utf8)
      defer { try? FileManager.default.removeItem(at: file) }
      let run = try TestCluster.gantry(
        "drill", file.path(), "--endpoint", "http://127.0.0.1:\(proxy.port)", "--json", "-")
      #expect(run.code == 99, "\(run.errors)")
      #expect(fault == nil || (1...50).contains(proxy.faults), "a few of 2,400 answers")
      return try #require(try run.json["expectations"]?.elements).map { $0["held"]?.bool }
    }

    @Test func eachKindIsNoticedByTheExpectationThatClaimsTo() async throws {
      try await TestCluster.run { cluster in
        let wellBehaved = try Self.held(nil, cluster)
        #expect(wellBehaved == [true, true])
        for fault in [MisbehavingProxy.Fault.repeats, .swaps, .falsifies] {
          let held = try Self.held(fault, cluster)
          #expect(held[0] == false, "\(fault)")
        }
        for fault in [MisbehavingProxy.Fault.loses, .delays] {
          let held = try Self.held(fault, cluster)
          #expect(held == [true, false], "\(fault)")
        }
      }
    }
  }
}
