import Foundation
import Testing

/// Bugs that are planted to prove the simulator are in builds that were made with them, and in no other.
struct PlantTests {
  private static let source = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent().appending(path: "Sources/Base/Environment/Plant.swift")

  @Test func theReleaseBinaryHoldsNoPlantedBug() async throws {
    let names = try String(contentsOf: Self.source, encoding: .utf8).matches(of: /case (\w+)\n/).map { String($0.1) }
    #expect(names.count == 64)
    // What is surely in it is found, so that what is not found is not in it.
    let probe = "logConflictIsBackedOff"
    let patterns = (names + [probe]).joined(separator: "\n")
    let search = try Background(["LC_ALL=C", "grep", "-oaF", patterns, TestCluster.binary], program: "/usr/bin/env")
    try await search.waitForEnd()
    #expect(Set(search.output.split(separator: "\n").map(String.init)) == [probe])
  }

  @Test func plantingIsRefusedWithTheWayToABuildThatCan() throws {
    let run = try TestCluster.gantry("simulate", "--seed", "1", "--plant", "noTermCheck")
    #expect(run.code == 2)
    #expect(run.errors.contains("holds no planted bugs") && run.errors.contains("GANTRY_PLANTS=1"))
  }
}
