internal import Client
internal import OS
internal import Supervisor
internal import Topology

/// Shows the coordinator's warnings about tables of other access keys, because few users look into its log.
enum MissingTableHints {
  private static let mark = "table not found: "

  /// Goes on until the process ends. Lines of an earlier start are left out.
  static func follow(in folder: DataFolder) {
    guard let log = try? LogFollower(folder.logPath(of: "c1"), mustExist: false) else { return }
    log.skipToEnd()
    Task.detached {
      while (try? await TaskTimer.sleep(for: .milliseconds(200))) != nil { try? log.readLines(show) }
    }
  }

  private static func show(_ line: ArraySlice<UInt8>) {
    let text = String(decoding: line, as: UTF8.self)
    if let found = text.firstRange(of: mark) { Terminal.note("warning: \(text[found.lowerBound...])") }
  }
}
