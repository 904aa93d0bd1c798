import Foundation
import Items
import Testing
import Topology

/// A program that runs beside the test; its output goes to files. The test ends it, or waits for its end.
final class Background {
  private let process = Process()
  private let folder: URL

  init(_ arguments: [String], program: String = TestCluster.binary) throws {
    process.executableURL = URL(filePath: program)
    process.arguments = arguments
    folder = FileManager.default.temporaryDirectory.appending(path: "gantry-run-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    for name in ["output", "errors"] { try Data().write(to: folder.appending(path: name)) }
    process.standardInput = FileHandle.nullDevice
    process.standardOutput = try FileHandle(forWritingTo: folder.appending(path: "output"))
    process.standardError = try FileHandle(forWritingTo: folder.appending(path: "errors"))
    try process.run()
  }

  deinit {
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    try? FileManager.default.removeItem(at: folder)
  }

  var pid: Int32 { process.processIdentifier }
  var isRunning: Bool { process.isRunning }
  var code: Int32 { process.terminationStatus }
  var output: String { text("output") }
  var errors: String { text("errors") }

  private func text(_ name: String) -> String {
    (try? String(contentsOf: folder.appending(path: name), encoding: .utf8)) ?? ""
  }

  func waitForEnd() async throws { try await wait { !$0.isRunning } }

  func wait(until condition: (Background) -> Bool) async throws {
    let deadline = ContinuousClock.now + .seconds(120)
    while !condition(self) {
      guard ContinuousClock.now < deadline else { throw Failure(text: "nothing comes of it: \(errors)") }
      try await Task.sleep(for: .milliseconds(2))
    }
  }
}

extension TestCluster {
  func supervisor() throws -> Int32 { Int32(try #require(try description()["supervisor"]?["pid"]?.integer)) }

  /// SIGKILL; its processes live on.
  func killSupervisor() throws {
    let pid = try supervisor()
    kill(pid, SIGKILL)
    while Self.isAlive(pid) { usleep(1_000) }
  }

  /// Waits until no supervisor holds the folder.
  func waitUntilGone() async throws {
    let deadline = ContinuousClock.now + .seconds(60)
    while try DataFolder(existing: data).isLocked() {
      guard ContinuousClock.now < deadline else { throw Failure(text: "a supervisor goes on") }
      try await Task.sleep(for: .milliseconds(10))
    }
  }
}
