internal import Glibc
internal import OS

/// A running `gantry-dicom`. Its standard input is a socket that carries messages both ways. All calls block.
///
/// A message is a count of parts, and then each part after its length. Numbers have four bytes, the lowest first.
package final class DICOMProcess: Sendable {
  /// It has ended, is silent for too long, or makes no sense.
  package struct Broken: Error {}

  private static let partsMax = 8

  private let pid: Int32
  private let socket: Int32

  /// It inherits no secrets. What its libraries print may quote a file, so nobody hears it.
  ///
  /// - Parameter timeoutSeconds: 0 waits for ever.
  package init(_ arguments: [String], timeoutSeconds: Int) throws {
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw CommandError.system("cannot make a socket for gantry-dicom", errno)
    }
    defer { close(ends[1]) }
    let variables = Program.ownVariables.filter { ["LD_LIBRARY_PATH", "DCMDICTPATH"].contains($0.key) }
    do {
      pid = try Program(executable: DICOMProgram.path(), arguments: arguments)
        .spawn(input: .descriptor(ends[1]), output: .nothing, errors: .nothing, inheriting: variables)
    } catch {
      close(ends[0])
      throw error
    }
    socket = ends[0]
    var timeout = timeval(tv_sec: timeoutSeconds, tv_usec: 0)
    for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
      setsockopt(socket, SOL_SOCKET, option, &timeout, socklen_t(MemoryLayout<timeval>.size))
    }
  }

  deinit {
    close(socket)
    kill(pid, SIGKILL)
    _ = Termination.wait(for: pid)
  }

  /// Ends it. Returns whether somebody else had killed it, such as the system for lack of memory.
  package func endAndAskIfKilled() -> Bool {
    var end = siginfo_t()
    for signal in [SIGUSR1, SIGCONT] { kill(pid, signal) }
    waitid(P_PID, id_t(pid), &end, WEXITED | WNOWAIT)
    return [SIGKILL, SIGTERM].contains(end._sifields._sigchld.si_status)
  }

  package func send(_ parts: [[UInt8]]) throws {
    func number(_ value: Int) -> [UInt8] { withUnsafeBytes(of: UInt32(value).littleEndian, Array.init) }
    for piece in [number(parts.count)] + parts.flatMap({ [number($0.count), $0] }) {
      try piece.withUnsafeBytes { bytes in
        try move(bytes.count) { Glibc.send(socket, bytes.baseAddress! + $0, bytes.count - $0, Int32(MSG_NOSIGNAL)) }
      }
    }
  }

  /// Gives it a copy of the descriptor, with one byte that is no message.
  package func send(descriptor: Int32) throws {
    let length = MemoryLayout<(cmsghdr, Int32)>.size
    var control = (cmsghdr(), descriptor)
    (control.0.cmsg_len, control.0.cmsg_level, control.0.cmsg_type) = (length, SOL_SOCKET, Int32(SCM_RIGHTS))
    try withUnsafeMutableBytes(of: &control) { control in
      var data = iovec(iov_base: control.baseAddress, iov_len: 1)
      try withUnsafeMutablePointer(to: &data) { data in
        var message = msghdr()
        (message.msg_iov, message.msg_iovlen) = (data, 1)
        (message.msg_control, message.msg_controllen) = (control.baseAddress, length)
        try move(1) { _ in sendmsg(socket, &message, Int32(MSG_NOSIGNAL)) }
      }
    }
  }

  /// At least one part.
  package func receive(partBytesMax: Int) throws -> [[UInt8]] {
    try (0..<number(in: 1...Self.partsMax)).map { _ in try read(number(in: 0...partBytesMax)) }
  }

  private func number(in range: ClosedRange<Int>) throws -> Int {
    let number = try read(4).reversed().reduce(0) { $0 << 8 | Int($1) }
    guard range.contains(number) else { throw Broken() }
    return number
  }

  private func read(_ count: Int) throws -> [UInt8] {
    try Array(unsafeUninitializedCapacity: count) { bytes, filled in
      try move(count) { recv(socket, bytes.baseAddress! + $0, count - $0, 0) }
      filled = count
    }
  }

  private func move(_ count: Int, by step: (_ done: Int) -> Int) throws {
    var done = 0
    while done < count {
      let moved = step(done)
      if moved < 0, errno == EINTR { continue }
      guard moved > 0 else { throw Broken() }
      done += moved
    }
  }
}
