internal import Glibc

/// A lock that a process holds until it ends. The kernel releases it, and no firewall or proxy can pretend that.
///
/// It is the name of an abstract Unix socket, so it needs no file. Only processes in the same network namespace see it.
public enum LifetimeLock {
  public enum State: Sendable {
    case held
    /// Proves an end only to a process that has seen the lock held.
    case free
    case unknown
  }

  /// Takes the lock for the rest of this process. If that fails, nobody can prove its end, which is safe.
  ///
  /// - Parameter number: random, so that no other process has it.
  public static func hold(_ number: UInt64) {
    let descriptor = makeSocket()
    if descriptor >= 0, withAddress(number, { bind(descriptor, $0, $1) }) != 0 { close(descriptor) }
  }

  public static func state(of number: UInt64) -> State {
    let descriptor = makeSocket()
    guard descriptor >= 0 else { return .unknown }
    defer { close(descriptor) }
    // Connecting a datagram socket sends nothing, and never waits.
    let failure = withAddress(number) { connect(descriptor, $0, $1) == 0 ? 0 : errno }
    return switch failure {
    case 0: .held
    case ECONNREFUSED: .free
    default: .unknown
    }
  }

  private static func makeSocket() -> Int32 {
    socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
  }

  private static func withAddress(_ number: UInt64, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32) -> Int32 {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let name = Array("\0gantry-process-\(number)".utf8)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, length) }
    }
  }
}
