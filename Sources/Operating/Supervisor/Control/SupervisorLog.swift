internal import Bytes
internal import Glibc
internal import OS
internal import Topology

/// `supervisor.log`: one line an event, the time first.
struct SupervisorLog: Sendable {
  let folder: DataFolder

  func write(_ message: String) {
    // A new file in a folder that is being removed would make the removal fail.
    let creation: Int32 = access(folder.lockPath, F_OK) == 0 ? O_CREAT : 0
    let descriptor: Int32 = open(folder.supervisorLogPath, O_WRONLY | creation | O_APPEND | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    let line = Array("\(EpochTime.text(ms: EpochTime.nowMs)) \(message.printable)\n".utf8)
    _ = line.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
  }
}
