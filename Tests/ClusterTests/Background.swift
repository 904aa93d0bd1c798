import Foundation
import Items
import OS
import Testing
import Topology

/// A program that runs beside the test; its output goes to files. The test ends it, or waits for its end.
///
/// It avoids Foundation's `Process`, which can crash in `run()` after many starts.
final class Background {
  let pid: Int32
  private let folder: URL
  private var status: Int32?

  init(_ arguments: [String], program: String = TestCluster.binary) throws {
    folder = FileManager.default.temporaryDirectory.appending(path: "gantry-run-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    pid = try Program(executable: program, arguments: arguments)
      .spawn(output: .file(folder.path + "/output"), errors: .file(folder.path + "/errors"))
  }

  deinit {
    if isRunning {
      kill(pid, SIGKILL)
      waitpid(pid, nil, 0)
    }
    try? FileManager.default.removeItem(at: folder)
  }

  var isRunning: Bool {
    var ended: Int32 = 0
    if status == nil, waitpid(pid, &ended, WNOHANG) == pid { status = ended }
    return status == nil
  }

  /// As in a shell, a signal gives 128 plus its number.
  var code: Int32 {
    guard let status else { fatalError("The test has not waited for the end of its program.") }
    let signal = status & 0x7F
    return signal == 0 ? status >> 8 : 128 + signal
  }

  var output: String { text("output") }
  var errors: String { text("errors") }

  private func text(_ name: String) -> String {
    (try? String(contentsOf: folder.appending(path: name), encoding: .utf8)) ?? "the \(name) cannot be read as UTF-8"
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
