internal import Bytes
internal import Glibc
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
    let line = Array("\(Self.timestamp()) \(message.printable)\n".utf8)
    _ = line.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
  }

  private static func timestamp() -> String {
    var now = timespec()
    clock_gettime(CLOCK_REALTIME, &now)
    var parts = tm()
    gmtime_r(&now.tv_sec, &parts)
    var text = [CChar](repeating: 0, count: 32)
    let length = strftime(&text, text.count, "%Y-%m-%dT%H:%M:%S", &parts)
    let milliseconds = String(now.tv_nsec / 1_000_000 + 1_000).dropFirst()
    return String(decoding: text[0..<length].map(UInt8.init(bitPattern:)), as: UTF8.self) + ".\(milliseconds)Z"
  }
}
